// Positions hosts on the map, always in name order so that they are easy to find again. Pure
// functions; all sizes are in pixels.

/** Up to this many hosts form a ring, in which no line crosses a box. */
const RING = 10;
const RING_WIDTH = 520;
const RING_MARGIN = 18;
/** From this many hosts on, they are grouped by the common part of their names. */
const SHORT = 60;
const GROUP = 4;
const CHARACTER = 7.2;

/**
 * @param {string[]} labels of hosts, in order
 * @param {number} width
 * @return {Plan} a box {x, y, w, h, text} for each label, and heads for groups
 */
export function layout(labels, width) {
    if (labels.length > 1 && labels.length <= RING && width >= RING_WIDTH) {
        return ring(labels, width);
    }
    return labels.length <= SHORT ? grid(labels, width) : groups(labels, width);
}

/** @param {string[]} labels @param {number} width @return {Plan} */
function ring(labels, width) {
    const w = Math.min(190, Math.floor(width / 3.4));
    const h = 92;
    const height = labels.length <= 4 ? 400 : labels.length <= 6 ? 460 : 540;
    const middle = { x: width / 2, y: height / 2 };
    const radius = { x: Math.min(width / 2 - w / 2 - RING_MARGIN, 480), y: height / 2 - h / 2 };
    const start =
        labels.length === 2 ? Math.PI : labels.length === 4 ? -0.75 * Math.PI : -Math.PI / 2;
    const boxes = labels.map((text, at) => {
        const angle = start + (2 * Math.PI * at) / labels.length;
        const x = Math.round(middle.x + radius.x * Math.cos(angle) - w / 2);
        const y = Math.round(middle.y + radius.y * Math.sin(angle) - h / 2);
        return { x, y, w, h, text };
    });
    // Three hosts do not fill the height of the circle.
    const top = Math.min(...boxes.map((box) => box.y)) - RING_MARGIN;
    boxes.forEach((box) => (box.y -= top));
    const bottom = Math.max(...boxes.map((box) => box.y));
    return { kind: "ring", width, height: bottom + h + RING_MARGIN, boxes, heads: [] };
}

/** @param {string[]} labels @param {number} width @return {Plan} */
function grid(labels, width) {
    const gap = 18;
    const h = 54;
    const columns = Math.max(2, Math.min(labels.length, Math.floor((width + gap) / (142 + gap))));
    const w = Math.min(260, Math.floor((width - 2 * gap - (columns - 1) * gap) / columns));
    const boxes = labels.map((text, at) => ({
        x: gap + (at % columns) * (w + gap),
        y: gap + Math.floor(at / columns) * (h + gap),
        w,
        h,
        text,
    }));
    return { kind: "grid", width, height: boxes[boxes.length - 1].y + h + gap, boxes, heads: [] };
}

/**
 * Names like worker-017 are grouped under a heading "worker-…"; their boxes show the suffix.
 *
 * @param {string[]} labels
 * @param {number} width
 * @return {Plan}
 */
function groups(labels, width) {
    const gap = 8;
    const h = 26;
    const parts = split(labels);
    const longest = Math.max(...parts.flatMap(({ rests }) => rests.map((rest) => rest.length)));
    const w = Math.min(170, Math.max(38, Math.ceil(longest * CHARACTER) + 14));
    const columns = Math.max(1, Math.floor((width - gap) / (w + gap)));
    /** @type {Box[]} */
    const boxes = [];
    const heads = [];
    let y = gap;
    for (const { name, rests } of parts) {
        if (name || parts.length > 1) {
            const text = `${name || "others"} (${rests.length})`;
            heads.push({ x: gap, y, w: width - 2 * gap, h: 20, text });
            y += 20 + gap;
        }
        rests.forEach((text, at) => {
            const row = Math.floor(at / columns);
            boxes.push({ x: gap + (at % columns) * (w + gap), y: y + row * (h + gap), w, h, text });
        });
        y += Math.ceil(rests.length / columns) * (h + gap) + gap;
    }
    return { kind: "groups", width, height: y, boxes, heads };
}

/**
 * Splits labels into runs that differ only by a number; a short run is not a group.
 *
 * @param {string[]} labels
 */
function split(labels) {
    const parted = labels.map(
        (label) => /^(.*\D)(\d+)(\D*)$/.exec(label) ?? [label, "", label, ""],
    );
    const names = parted.map(([, before, , after]) => (before ? `${before}…${after}` : ""));
    /** @type {Map<string, number>} */
    const times = new Map();
    names.forEach((name) => times.set(name, (times.get(name) ?? 0) + 1));
    /** @type {{name: string, rests: string[]}[]} */
    const parts = [];
    parted.forEach(([label, , digits], at) => {
        const name = (times.get(names[at]) ?? 0) >= GROUP ? names[at] : "";
        if (parts.at(-1)?.name !== name) {
            parts.push({ name, rests: [] });
        }
        parts[parts.length - 1].rests.push(name ? digits : label);
    });
    return parts;
}

/**
 * The SVG path between two boxes: straight in the ring, otherwise routed between rows and columns
 * so that it never passes behind a name.
 *
 * @param {Plan} plan
 * @param {number} from
 * @param {number} to
 */
export function line(plan, from, to, lane = 0) {
    const [a, b] = [plan.boxes[from], plan.boxes[to]];
    const [ax, bx] = [a.x + a.w / 2, b.x + b.w / 2];
    if (plan.kind === "ring") {
        return `M${ax} ${a.y + a.h / 2}L${bx} ${b.y + b.h / 2}`;
    }
    const gap = plan.kind === "grid" ? 18 : 8;
    const shift = ((lane % 5) - 2) * (gap / 7);
    const [top, low] = a.y <= b.y ? [a, b] : [b, a];
    const [tx, lx] = a.y <= b.y ? [ax, bx] : [bx, ax];
    if (top.y === low.y) {
        const y = top.y - gap / 2 + shift;
        return `M${tx} ${top.y}V${y}H${lx}V${low.y}`;
    }
    const leave = top.y + top.h + gap / 2 + shift;
    const enter = low.y - gap / 2 + shift;
    if (Math.abs(enter - leave) < gap) {
        return `M${tx} ${top.y + top.h}V${leave}H${lx}V${low.y}`;
    }
    const side = (tx <= lx ? low.x - gap / 2 : low.x + low.w + gap / 2) + shift;
    return `M${tx} ${top.y + top.h}V${leave}H${side}V${enter}H${lx}V${low.y}`;
}

/** The direction of each arrow key. @type {Record<string, [number, number] | undefined>} */
export const STEPS = {
    ArrowLeft: [-1, 0],
    ArrowRight: [1, 0],
    ArrowUp: [0, -1],
    ArrowDown: [0, 1],
};

/**
 * The index of the nearest box in a direction; -1 if there is none.
 *
 * @param {Point[]} boxes
 * @param {number} at
 * @param {[number, number]} step
 */
export function nearest(boxes, at, [dx, dy]) {
    let best = -1;
    let least = Infinity;
    boxes.forEach((box, other) => {
        const x = box.x - boxes[at].x;
        const y = box.y - boxes[at].y;
        const along = x * dx + y * dy;
        const aside = Math.abs(x * dy) + Math.abs(y * dx);
        const far = along + 3 * aside;
        if (along > 1 && far < least) {
            [best, least] = [other, far];
        }
    });
    return best;
}
