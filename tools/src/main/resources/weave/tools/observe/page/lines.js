// Selects the connections that the map draws, and builds their legend.

import { el, keep, svg } from "./dom.js";
import { line } from "./layout.js";
import { deviates, deviations, LINKS, MISSING, OK, pair, SLEEVE } from "./mesh.js";

/** More lines than this are unreadable; the matrix covers that case. */
const LINES = 150;
const MIDDLE = 2;
/** Up to this many hosts, all connections of the selected host are drawn. */
const STAR = 60;

/**
 * The lines to draw: abnormal connections, those of the selected host, and all in the ring layout.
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
        lines.set(key, { key, path: line(plan, from, to, lane), name, isNear });
    };
    /** @param {Sum} sum */
    const isCutOff = ({ own, wanted }) => 2 * own > wanted && own > 2;
    for (const { a, b, state } of deviations(mesh, LINES)) {
        if (plan.kind === "ring" || !(isCutOff(mesh.sums[a]) || isCutOff(mesh.sums[b]))) {
            add(a, b, state);
        }
    }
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

/**
 * Fills the legend for the lines that are drawn.
 *
 * @param {Element} list
 * @param {Line[]} lines
 */
export function legend(list, lines) {
    // The selected host's lines come last, so their labels take precedence.
    const names = new Map(lines.map(({ name }) => [name.split(" ")[0], name]));
    const entries = LINKS.filter(({ name }) => names.has(name)).map(({ name, word }) => [
        names.get(name),
        word,
    ]);
    if (!names.has("ok")) {
        entries.unshift(["", "no line: normal connection"]);
    }
    keep(list, entries, String, ([name, word]) => {
        const sample = svg("svg", { class: "lines", viewBox: "0 0 28 8", "aria-hidden": "true" });
        sample.append(svg("path", { d: "M0 4H28", class: name }));
        return el("li", {}, name ? sample : null, word);
    });
}
