// Positions the service map with dagre. Sizes are in pixels, and do not depend on traffic.

import { routesOf } from "./graph-routes.js";

const NODE = {
    widthMin: 112,
    widthMax: 230,
    height: 46,
    padding: 30,
    roundPadding: 46,
    character: 8.6,
};
const LABEL = { width: 90, deniedWidth: 104, height: 34 };
const GAP = 24;
/** Up to this scale the map runs from left to right; a wider one may run downwards. */
export const SCALE_MIN = 0.8;

/**
 * Lays out each connected part, and packs the parts into rows.
 *
 * @param {Dagre} dagre
 * @param {Graph} graph
 * @param {number} width the available width
 * @return {GraphPlan}
 */
export function planOf(dagre, graph, width) {
    /** @type {GraphPlan} */
    const plan = { width: 0, height: 0, boxes: new Map(), paths: new Map(), frames: [] };
    const groups = new Set(graph.nodes.map((node) => node.end.group));
    const isFramed = groups.size > 1 || graph.edgeCount === graph.edges.length;
    const parts = partsOf(graph, isFramed).map((part) => {
        const across = arrange(dagre, part, isFramed, "LR");
        const isWide = across.width * SCALE_MIN > width;
        const down = isWide ? arrange(dagre, part, isFramed, "TB") : across;
        return down.width < across.width ? down : across;
    });
    let corner = { x: GAP, y: GAP };
    for (const part of parts.sort((one, other) => other.height - one.height)) {
        if (corner.x > GAP && corner.x + part.width + GAP > Math.max(width, plan.width)) {
            corner = { x: GAP, y: plan.height };
        }
        place(plan, part, corner);
        corner.x += part.width + GAP;
        plan.width = Math.max(plan.width, corner.x);
        plan.height = Math.max(plan.height, corner.y + part.height + GAP);
    }
    return plan;
}

/** The frames around a node, innermost first. @param {MapNode} node @param {boolean} isFramed */
function framesOf({ level, end }, isFramed) {
    const frames = [];
    if (level === "container") {
        frames.push({ key: end.workloadKey, text: end.workload });
    }
    if (level !== "group" && end.group && isFramed) {
        frames.push({ key: end.groupKey, text: end.group });
    }
    return frames;
}

/** Splits a graph into connected parts. @param {Graph} graph @param {boolean} isFramed */
function partsOf({ nodes, edges }, isFramed) {
    const parts = new Map(
        nodes.map((node) => [node, (framesOf(node, isFramed).at(-1) ?? node).key]),
    );
    for (const { from, to } of edges) {
        const [kept = "", merged] = [parts.get(from), parts.get(to)];
        parts.forEach((part, node) => parts.set(node, part === merged ? kept : part));
    }
    return [...Map.groupBy(nodes, (node) => parts.get(node))].map(([part, members]) => ({
        nodes: members,
        edges: edges.filter((edge) => parts.get(edge.from) === part),
    }));
}

/**
 * @param {Dagre} dagre
 * @param {Pick<Graph, "nodes" | "edges">} part
 * @param {boolean} isFramed
 * @param {"LR" | "TB"} rankdir
 */
function arrange(dagre, { nodes, edges }, isFramed, rankdir) {
    const layout = new dagre.Graph({ compound: true, multigraph: true });
    layout.setGraph({ rankdir, nodesep: 14, edgesep: 14, ranksep: 56 });
    /** @type {Map<string, {key: string, text: string}>} */
    const frames = new Map();
    for (const node of nodes) {
        layout.setNode(node.key, { width: widthOf(node), height: NODE.height });
        let child = node.key;
        for (const frame of framesOf(node, isFramed)) {
            const id = `frame ${frame.key}`;
            frames.set(id, frame);
            layout.setNode(id, {});
            layout.setParent(child, id);
            child = id;
        }
    }
    for (const { from, to, key, isDenied } of edges) {
        const width = isDenied ? LABEL.deniedWidth : LABEL.width;
        layout.setEdge(from.key, to.key, { width, height: LABEL.height, labelpos: "c" }, key);
    }
    dagre.layout(layout, { useDynamic: false });
    return { ...layout.graph(), layout, nodes, edges, frames };
}

/** @param {MapNode} node */
function widthOf({ level, end, name }) {
    const { length } = level === "workload" ? end.workload : name;
    const padding = end.kind === "external" ? NODE.roundPadding : NODE.padding;
    const wanted = Math.round(padding + length * NODE.character);
    return Math.max(NODE.widthMin, Math.min(NODE.widthMax, wanted));
}

/** @param {GraphPlan} plan @param {ReturnType<typeof arrange>} part @param {Point} corner */
function place(plan, { layout, nodes, edges, frames }, corner) {
    /** @param {Point & Size} centre @return {Box} */
    const box = ({ x, y, width, height }) => ({
        x: Math.round(corner.x + x - width / 2),
        y: Math.round(corner.y + y - height / 2),
        w: width,
        h: height,
        text: "",
    });
    nodes.forEach(({ key }) => plan.boxes.set(key, box(layout.node(key))));
    frames.forEach((frame, id) => plan.frames.push({ ...box(layout.node(id)), ...frame }));
    for (const { from, to, key } of edges) {
        plan.boxes.set(key, box(layout.edge(from.key, to.key, key)));
    }
    routesOf(layout, edges, corner).forEach(([key, path]) => plan.paths.set(key, path));
}
