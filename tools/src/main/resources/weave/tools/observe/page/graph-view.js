// Draws the service map: nodes and edge labels are links, above the lines and frames.

import { href } from "./address.js";
import { el, keep, move, set, sign, svg, write } from "./dom.js";
import { DOMAINS, HOSTS, isContainer, rateOf } from "./flows.js";
import { planOf, SCALE_MIN } from "./graph-layout.js";
import { nearest, STEPS } from "./layout.js";
import { thickness } from "./scale.js";
import { count, frequency } from "./words.js";

export class GraphView {
    #dagre;
    #scope = "";
    #selection = "";
    /** @type {GraphPlan | undefined} */
    #plan;

    /** @param {Dagre} dagre */
    constructor(dagre) {
        this.#dagre = dagre;
        this.frames = el("div");
        this.lines = svg("svg", { class: "arrows", "aria-hidden": "true" });
        this.items = el("div", {
            role: "group",
            "aria-label": "Workloads and their traffic; arrows move, Enter selects",
        });
        this.sheet = el("div", { class: "sheet" }, this.frames, this.lines, this.items);
        this.element = el("div", { class: "graph" }, this.sheet);
        this.items.addEventListener("keydown", (event) => this.#walk(event));
        this.element.addEventListener("mousemove", ({ buttons, movementX, movementY, target }) => {
            if (buttons === 1 && target !== this.element) {
                this.element.scrollBy(-movementX, 0);
                scrollBy(0, -movementY);
            }
        });
    }

    /** @param {Graph} graph @param {GraphContext} context */
    show(graph, context) {
        const items = [...graph.nodes, ...graph.edges];
        const hasNavigated =
            this.#scope !== "" &&
            (context.scope !== this.#scope || context.selection !== this.#selection);
        this.#selection = context.selection;
        const plan = this.#planned(graph, context);
        const keys = new Set(graph.nodes.flatMap(({ end }) => [end.groupKey, end.workloadKey]));
        keep(
            this.frames,
            plan.frames.filter((frame) => keys.has(frame.key)),
            (frame) => frame.key,
            ({ text }) => el("div", { class: "frame" }, el("span", { title: text }, text)),
            move,
        );
        this.#showLines(graph.edges, plan, context);
        const stop =
            items.find(({ key }) => key === context.selection) ??
            graph.nodes.find(({ end }) => end.workloadKey === context.selection) ??
            items[0];
        keep(
            this.items,
            items,
            (item) => item.key,
            (item) => ("ports" in item ? makeLabel(item) : makeNode(item)),
            (link, item) => {
                "ports" in item ? fillLabel(link, item, context) : fillNode(link, item, context);
                move(link, /** @type {Box} */ (plan.boxes.get(item.key)));
                set(link, "tabindex", item === stop ? 0 : -1);
                set(link, "aria-current", item.key === context.selection ? "true" : null);
            },
        );
        if (hasNavigated) {
            this.#reveal(Boolean(context.selection));
        }
    }

    /**
     * Scrolls to the selection, and takes the focus if the link that had it is gone.
     *
     * @param {boolean} hasSelection
     */
    #reveal(hasSelection) {
        const link = /** @type {HTMLElement | null} */ (this.items.querySelector("[tabindex='0']"));
        const isFocusLost = document.activeElement === document.body;
        if (isFocusLost) {
            link?.focus({ preventScroll: true });
        }
        if (isFocusLost || hasSelection) {
            link?.scrollIntoView({ block: "nearest", inline: "nearest" });
        }
    }

    /**
     * Keeps the layout for as long as it has a place for every node and edge.
     *
     * @param {Graph} graph
     * @param {GraphContext} context
     */
    #planned(graph, { scope, width, zoom }) {
        const boxes = this.#plan?.boxes;
        const isPlaced = [...graph.nodes, ...graph.edges].every(({ key }) => boxes?.has(key));
        if (!this.#plan || !isPlaced || scope !== this.#scope) {
            this.#scope = scope;
            this.#plan = planOf(this.#dagre, graph, width);
        }
        const { style } = this.sheet;
        style.width = `${this.#plan.width}px`;
        style.height = `${this.#plan.height}px`;
        const least = zoom === "fit" ? 0 : zoom === "full" ? 1 : SCALE_MIN;
        style.zoom = String(Math.max(least, Math.min(1, width / this.#plan.width)));
        return this.#plan;
    }

    /** @param {MapEdge[]} edges @param {GraphPlan} plan @param {GraphContext} context */
    #showLines(edges, plan, { selection, seconds }) {
        keep(
            this.lines,
            edges,
            (edge) => edge.key,
            (edge) => svg("path", { class: edge.isDenied ? "denied" : "allowed" }),
            (path, { key, from, to, bytes }) => {
                set(path, "d", plan.paths.get(key));
                set(path, "stroke-width", thickness(bytes / seconds));
                path.classList.toggle("near", [key, from.key, to.key].includes(selection));
            },
        );
    }

    /** @param {KeyboardEvent} event */
    #walk(event) {
        const step = STEPS[event.key];
        if (step && !event.altKey) {
            event.preventDefault();
            const links = /** @type {HTMLElement[]} */ ([...this.items.children]);
            const centres = links
                .map((link) => link.getBoundingClientRect())
                .map(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 }));
            const here = links.indexOf(/** @type {HTMLElement} */ (event.target));
            links[nearest(centres, here, step)]?.focus();
        }
    }
}

/** @param {MapNode} node */
function makeNode({ key, end, level, name }) {
    const target =
        level === "group" ? { namespace: end.group, workload: "", select: "" } : { select: key };
    return el(
        "a",
        { class: "node", href: href(target), "data-level": level, "data-of": end.kind },
        el("b", {}, level === "workload" ? end.workload : name),
        el("small"),
    );
}

/** @param {HTMLElement} link @param {MapNode} node @param {GraphContext} context */
function fillNode(link, node, { workloads, isUnreachable }) {
    const members = [...workloads.values()].filter(({ end }) =>
        [end.groupKey, end.workloadKey].includes(node.key),
    );
    const containers =
        node.level === "container" ? [node.end] : members.flatMap((one) => one.containers);
    const lost = containers.filter(isUnreachable).length;
    const text = lost
        ? `${lost < containers.length ? `${lost} ` : ""}unreachable`
        : subtitle(node, members.length, containers.length);
    link.classList.toggle("unreachable", lost > 0);
    write(/** @type {Node} */ (link.lastChild), text);
    set(link, "title", `${node.name}: ${text}`);
}

/** @param {MapNode} node @param {number} workloads @param {number} containers */
function subtitle({ level, end }, workloads, containers) {
    if (level === "group") {
        const member = end.group === DOMAINS ? "name" : "workload";
        return count(workloads, end.group === HOSTS ? "host" : member);
    }
    if (!isContainer(end)) {
        return end.kind;
    }
    if (level === "container") {
        return end.host ? `on ${end.host}` : end.kind;
    }
    return containers ? count(containers, end.kind) : `no ${end.kind}s`;
}

/** @param {MapEdge} edge */
function makeLabel({ key, from, to, isDenied }) {
    const attributes = {
        class: isDenied ? "edge denied" : "edge",
        href: href({ select: key }),
        "data-from": from.name,
        "data-to": to.name,
    };
    return el("a", attributes, el("b"), isDenied ? sign("fail", "") : null, el("small"));
}

/** @param {HTMLElement} link @param {MapEdge} edge @param {GraphContext} context */
function fillLabel(link, edge, { seconds }) {
    const { from, to, ports, isDenied, connections, failed } = edge;
    const isFailing = !isDenied && 2 * failed > connections;
    const text = isFailing
        ? `failed ${frequency(failed / seconds)}`
        : `${isDenied ? "denied " : ""}${rateOf(edge, seconds)}`;
    const more = ports.length > 1 ? ` +${ports.length - 1}` : "";
    const description = `${from.name} to ${to.name}: ${ports.join(", ")}, ${text}`;
    write(/** @type {Node} */ (link.firstChild), `${ports[0]}${more}`);
    write(/** @type {Node} */ (link.lastChild), text);
    link.classList.toggle("failing", isFailing);
    set(link, "data-ports", ports.join());
    set(link, "title", description);
    set(link, "aria-label", description);
}
