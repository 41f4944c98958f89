// Turns dagre's waypoints into SVG paths. A path runs straight through each rank and bends only
// between ranks, so it never passes behind another edge's label or a node. Pure functions.

/** The straight end of a path, which holds the arrowhead. */
const TIP = 9;
/** Half the width of the loop from a node to itself. */
const LOOP = 10;

/**
 * @param {DagreGraph} layout
 * @param {MapEdge[]} edges
 * @param {Point} corner the position of the layout on the map
 * @return {[key: string, path: string][]}
 */
export function routesOf(layout, edges, corner) {
    // The functions below work from left to right; a downward layout is transposed for them.
    const isDownward = layout.graph().rankdir === "TB";
    /** @param {Point & Partial<Size>} shape @return {Point & Size} */
    const turned = ({ x, y, width = 0, height = 0 }) =>
        isDownward ? { x: y, y: x, width: height, height: width } : { x, y, width, height };
    /** @type {Printer} */
    const print = (x, y) => {
        const point = turned({ x, y });
        return `${Math.round(corner.x + point.x)} ${Math.round(corner.y + point.y)}`;
    };
    const routes = edges.map(({ from, to, key }) => {
        const edge = layout.edge(from.key, to.key, key);
        return {
            key,
            isLoop: from === to,
            from: turned(layout.node(from.key)),
            to: turned(layout.node(to.key)),
            label: turned(edge),
            points: edge.points.slice(1, -1).map(turned),
        };
    });
    const shapes = routes.flatMap(({ from, to, label }) => [label, from, to]);
    // The widest shape of each rank comes last, and sets its width.
    shapes.sort((one, other) => one.width - other.width);
    const widths = new Map(shapes.map(({ x, width }) => [Math.round(x), width]));
    return routes.map((route) => [
        route.key,
        route.isLoop ? loop(route, print) : curve(route, widths, print),
    ]);
}

/** @param {Route} route @param {Map<number, number>} widths of the ranks @param {Printer} print */
function curve({ from, to, points }, widths, print) {
    const sense = Math.sign(to.x - from.x);
    /** @param {number} x */
    const half = (x) => (sense * (widths.get(Math.round(x)) ?? 0)) / 2;
    let at = { x: from.x + half(from.x), y: anchor(from, points[0]) };
    let path = `M${print(from.x + (sense * from.width) / 2, at.y)}L${print(at.x, at.y)}`;
    /** @param {number} start @param {number} end @param {number} y */
    const run = (start, end, y) => {
        const middle = (at.x + start) / 2;
        path += `C${print(middle, at.y)} ${print(middle, y)} ${print(start, y)}L${print(end, y)}`;
        at = { x: end, y };
    };
    for (const { x, y } of points) {
        if (half(x)) {
            run(x - half(x), x + half(x), y);
        }
    }
    const side = to.x - (sense * to.width) / 2;
    run(to.x - half(to.x) - sense * (TIP + 2), side - sense * TIP, anchor(to, at));
    return path;
}

/** Spreads the edges over a node's side. @param {Point & Size} node @param {Point} towards */
function anchor({ y, height }, towards) {
    return y + 0.4 * height * Math.tanh((towards.y - y) / (1.5 * height));
}

/** @param {Route} route @param {Printer} print */
function loop({ from: { x, y, height }, label }, print) {
    const sense = Math.sign(label.y - y);
    const side = y + (sense * height) / 2;
    const corners = [
        print(x + LOOP, side),
        print(x + LOOP, label.y),
        print(x - LOOP, label.y),
        print(x - LOOP, side + sense * TIP),
    ];
    return `M${corners.join("L")}`;
}
