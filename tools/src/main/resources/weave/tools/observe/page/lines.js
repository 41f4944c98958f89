// Selects the connections that the map draws, and builds their legend.

import { el, keep, set, svg, write } from "./dom.js";
import { line } from "./layout.js";
import { deviates, deviations, LINKS, MISSING, OK, pair, SLEEVE } from "./mesh.js";
import { trafficBetween } from "./relation.js";
import { thickness } from "./scale.js";
import { rate } from "./words.js";

/** More lines than this are unreadable; the matrix covers that case. */
const LINES = 150;
const MIDDLE = 2;
/** Up to this many hosts, all connections of the selected host are drawn. */
const STAR = 60;
/** Bytes per second from which a connection is busy; heartbeats stay below. */
const BUSY = 10_000;
const BUSY_LINES = 12;

/**
 * The lines to draw: abnormal and busy connections, those of the selected host, and all in a ring.
 * A host whose connections are mostly abnormal gets none, because its tile shows that.
 *
 * @param {Model} model
 * @param {Plan} plan
 * @param {Host | undefined} chosen
 */
export function linesOf(model, plan, chosen) {
    const mesh = model.mesh();
    const at = chosen ? mesh.places.get(chosen.id) : -1;
    /** @type {Map<string, Line>} */
    const lines = new Map();
    /** @param {number} a @param {number} b @param {number} state */
    const add = (a, b, state) => {
        const [from, to] = a < b ? [a, b] : [b, a];
        const isNear = from === at || to === at;
        // Lines from the selected host merge like a tree; others use separate lanes.
        const lane = isNear && !deviates(mesh, state) ? MIDDLE : from + to;
        const name = `${deviates(mesh, state) ? LINKS[state].name : "ok"}${isNear ? " near" : ""}`;
        const key = `${mesh.hosts[from].id} ${mesh.hosts[to].id}`;
        const bytes = trafficBetween(model, mesh.hosts[from], mesh.hosts[to]);
        const label = plan.kind === "ring" && bytes >= BUSY ? along(plan, from, to) : undefined;
        lines.set(key, { key, path: line(plan, from, to, lane), name, isNear, bytes, label });
    };
    /** @param {Sum} sum */
    const isCutOff = ({ own, wanted }) => 2 * own > wanted && own > 2;
    for (const { a, b, state } of deviations(mesh, LINES)) {
        if (plan.kind === "ring" || !(isCutOff(mesh.sums[a]) || isCutOff(mesh.sums[b]))) {
            add(a, b, state);
        }
    }
    busiest(model).forEach(({ a, b }) => add(a, b, pair(mesh, a, b)));
    const isStar = at >= 0 && !isCutOff(mesh.sums[at]);
    const starts = plan.kind === "ring" ? mesh.hosts.map((_, host) => host) : isStar ? [at] : [];
    for (const from of starts) {
        for (let to = 0; to < mesh.size; to++) {
            const state = pair(mesh, from, to);
            const isDrawn = state === OK || (state >= SLEEVE && state < MISSING);
            if ((isDrawn && mesh.size <= STAR) || deviates(mesh, state)) {
                add(from, to, state);
            }
        }
    }
    return [...lines.values()].sort((one, other) => Number(one.isNear) - Number(other.isNear));
}

/** The busiest of the measured connections. @param {Model} model */
function busiest(model) {
    const { hosts } = model.mesh();
    const measured = hosts.map((host) => Boolean(model.rates(host)));
    return hosts
        .flatMap((host, a) =>
            measured[a]
                ? hosts.map((other, b) => ({ a, b, bytes: trafficBetween(model, host, other) }))
                : [],
        )
        .filter(({ a, b, bytes }) => bytes >= BUSY && !hosts[b].gone && (a < b || !measured[b]))
        .sort((one, other) => other.bytes - one.bytes)
        .slice(0, BUSY_LINES);
}

/**
 * A point off the middle of a straight line, where the diagonals of a ring would cross.
 *
 * @param {Plan} plan
 * @param {number} from
 * @param {number} to
 */
function along({ boxes }, from, to) {
    const [a, b] = [boxes[from], boxes[to]];
    const part = boxes.length > 2 && 2 * (to - from) === boxes.length ? 0.35 : 0.5;
    return { x: a.x + a.w / 2 + part * (b.x - a.x), y: a.y + a.h / 2 + part * (b.y - a.y) };
}

/** Draws the lines, wider with more traffic. @param {Element} canvas @param {Line[]} lines */
export function drawLines(canvas, lines) {
    keep(
        canvas,
        lines,
        (one) => one.key,
        () => svg("g", {}, svg("path"), svg("text")),
        (group, { path, name, bytes, label }) => {
            const [stroke, text] = /** @type {SVGElement[]} */ ([...group.children]);
            set(stroke, "d", path);
            set(stroke, "class", bytes >= BUSY ? `${name} busy` : name);
            stroke.style.strokeWidth = bytes >= BUSY ? `${thickness(bytes)}px` : "";
            set(text, "x", label?.x);
            set(text, "y", label?.y);
            write(text, label ? rate(bytes) : "");
        },
    );
}

/**
 * Fills the legend for the lines that are drawn.
 *
 * @param {Element} list
 * @param {Line[]} lines
 */
export function legend(list, lines) {
    // The selected host's lines come last, so their labels take precedence.
    const names = new Map(
        lines
            .filter(({ name, bytes }) => name !== "ok" || bytes < BUSY)
            .map(({ name }) => [name.split(" ")[0], name]),
    );
    const entries = LINKS.filter(({ name }) => names.has(name)).map(({ name, word }) => [
        names.get(name),
        word,
    ]);
    if (!names.has("ok") && !lines.some(({ label }) => label)) {
        entries.unshift(["", "no line: normal connection"]);
    }
    if (lines.some(({ bytes }) => bytes >= BUSY)) {
        entries.push(["busy", "wider: more traffic"]);
    }
    keep(list, entries, String, ([name, word]) => {
        const sample = svg("svg", { class: "lines", viewBox: "0 0 28 8", "aria-hidden": "true" });
        sample.append(svg("path", { d: "M0 4H28", class: name }));
        return el("li", {}, name ? sample : null, word);
    });
}
