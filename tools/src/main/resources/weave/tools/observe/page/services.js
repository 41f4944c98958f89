// The service map: which workload calls which, on what port, and what policy denies.

import { go, href } from "./address.js";
import { Directory } from "./directory.js";
import { el, keep, sign, write } from "./dom.js";
import { Filters, periodOf } from "./filters.js";
import {
    DOMAINS,
    fetchFlows,
    HOSTS,
    isContainer,
    selected,
    shortcomings,
    unescaped,
} from "./flows.js";
import { GraphView } from "./graph-view.js";
import { graphOf, workloadsOf } from "./graph.js";
import { Poller } from "./poller.js";
import { EXPANDED_MAX, SelectionView } from "./selection.js";
import { clock, count, lasting, number } from "./words.js";

const INTERVAL = 2_000;
/** The list of all containers is large and changes slowly. */
const INVENTORY_INTERVAL = 20_000;
const BORDERS = 4;
/** With more nodes, a denied edge may be out of sight; some are then listed above the map. */
const NODES_IN_SIGHT = 12;
const DENIALS_LISTED = 6;

export class ServiceMap {
    #model;
    /** @type {Poller<FlowReport | string>} */
    #reports;
    /** The last report, which outlasts a failed request. @type {FlowReport | undefined} */
    #report;
    /** @type {End[]} */
    #inventory = [];
    #inventoryDue = 0;
    /** The workloads in the last report's flows. @type {Set<string>} */
    #active = new Set();
    /** Undefined while dagre loads; null if it is missing. @type {GraphView | null | undefined} */
    #graph;
    #drawn = { scope: "", edges: /** @type {Set<string>} */ (new Set()) };
    /** The inputs of the last drawing. @type {unknown[]} */
    #inputs = [];

    /** @param {Model} model @param {() => void} render */
    constructor(model, render) {
        this.#model = model;
        this.#reports = new Poller(INTERVAL, render);
        this.filters = new Filters();
        this.summary = el("p", { class: "summary" });
        this.denials = el("div", { class: "denials" });
        this.notes = el("ul", { class: "notes" });
        this.empty = el("p", { class: "empty" }, "Loading flows …");
        this.selection = new SelectionView(render);
        this.directory = new Directory();
        this.selection.element.hidden = this.directory.element.hidden = true;
        this.element = el(
            "section",
            { class: "services", "aria-label": "Service map" },
            el("header", {}, this.filters.element, this.summary),
            this.notes,
            this.denials,
            this.empty,
            this.selection.element,
            this.directory.element,
        );
        this.element.addEventListener("keydown", ({ key }) => {
            if (key === "Escape") {
                go({ select: "" });
            }
        });
        addEventListener("resize", render);
        import("./dagre.js")
            .then((dagre) => {
                this.#graph = new GraphView(dagre);
                this.#graph.element.hidden = true;
                this.empty.after(this.#graph.element);
            })
            .catch(() => (this.#graph = null))
            .finally(render);
    }

    /** @param {Place} place */
    show(place) {
        const query = queryOf(place);
        const result = this.#reports.poll(JSON.stringify(query), () => this.#load(query));
        const width = this.element.clientWidth - BORDERS;
        const inputs = [result, this.#graph, this.#model.health(), JSON.stringify(place), width];
        if (!this.#report) {
            this.filters.show(place, []);
        }
        if (result && inputs.some((input, at) => input !== this.#inputs[at])) {
            this.#inputs = inputs;
            this.#showResult(result, place, width);
        }
        this.selection.explain(periodOf(place));
    }

    /** @param {string[][]} query @return {Promise<FlowReport | string>} */
    async #load(query) {
        const isDue = performance.now() >= this.#inventoryDue;
        const report = await fetchFlows(isDue ? [...query, ["inventory", "true"]] : query);
        if (typeof report === "string") {
            return report;
        }
        if (isDue) {
            // The daemon's inventory drops the containers of a lost host.
            const lost = new Set(this.#model.lostHosts().map((host) => host.name));
            report.inventory.forEach((end) => lost.delete(end.host));
            this.#inventory = [
                ...report.inventory,
                ...this.#inventory.filter((end) => lost.has(end.host)),
            ];
            this.#inventoryDue = performance.now() + INVENTORY_INTERVAL;
        }
        const known = new Set([...this.#active, ...this.#inventory.map((end) => end.workloadKey)]);
        const ends = report.flows.flatMap((flow) => [flow.source, flow.destination]);
        this.#active = new Set(ends.filter(isContainer).map((end) => end.workloadKey));
        if (isDue || [...this.#active].every((key) => known.has(key))) {
            return report;
        }
        // A workload that is newer than the inventory would be shown without containers.
        this.#inventoryDue = 0;
        return this.#load(query);
    }

    /** @param {FlowReport | string} result @param {Place} place @param {number} width */
    #showResult(result, place, width) {
        const report = typeof result === "string" ? this.#report : result;
        this.#report = report;
        if (!report) {
            write(this.empty, `Flows are unavailable: ${result}`);
            return;
        }
        // The daemon queries only the hosts that are still in the mesh.
        const lost = this.#model
            .lostHosts()
            .filter(({ name }) => !report.gaps.some((gap) => gap.host === name))
            .map(({ label }) => ({ host: label, reason: "unreachable" }));
        const notes = shortcomings({ ...report, gaps: [...report.gaps, ...lost] });
        if (report !== result) {
            notes.unshift(`Not updated since ${clock(report.to, this.#model.now())}: ${result}`);
        }
        if (this.#graph === null) {
            notes.push("The map cannot be drawn: dagre is missing. Rebuild weaved with npm.");
        }
        keep(this.notes, notes, String, (note) => el("li", {}, sign("warn"), " ", note));
        this.#draw(report, place, width);
    }

    /** @param {FlowReport} report @param {Place} place @param {number} width */
    #draw(report, place, width) {
        const context = this.#contextOf(report, place, width);
        /** @param {End} end */
        const isInScope = (end) => !place.namespace || end.group === place.namespace;
        const flows = selected(report.flows, place.workload).filter(
            (flow) => isInScope(flow.source) || isInScope(flow.destination),
        );
        const graph = graphOf(flows, {
            openGroup: place.namespace || context.workloads.get(place.workload)?.end.group,
            expanded: expandedOf(place),
            inventory: this.#inventory,
            drawn: this.#drawn.scope === context.scope ? this.#drawn.edges : new Set(),
        });
        this.#drawn = { scope: context.scope, edges: new Set(graph.edges.map(({ key }) => key)) };
        this.empty.hidden = flows.length > 0;
        write(this.empty, report.hosts ? "No traffic in this period." : "Flows are unavailable.");
        write(this.summary, flows.length ? summaryOf(graph, report) : "");
        const workloads = [...context.workloads.values()];
        const shown = new Set(
            graph.nodes.filter((node) => node.level !== "group").map(({ end }) => end.workloadKey),
        );
        const others = workloads.filter(({ key, end }) => isInScope(end) && !shown.has(key));
        this.filters.show(place, workloads);
        this.selection.show(flows, context, expandedOf(place));
        this.directory.show(report.hosts ? others : [], context);
        this.#showGraph(graph, context);
    }

    /** @param {Graph} graph @param {GraphContext} context */
    #showGraph(graph, context) {
        const listed = graph.nodes.length > NODES_IN_SIGHT ? DENIALS_LISTED : 0;
        keep(
            this.denials,
            graph.edges.filter((edge) => edge.isDenied).slice(0, listed),
            ({ key }) => key,
            ({ key, from, to }) =>
                el(
                    "a",
                    { href: href({ select: key }) },
                    sign("fail", "Denied"),
                    ` ${from.name} → ${to.name}`,
                ),
        );
        if (this.#graph) {
            this.#graph.element.hidden = !graph.nodes.length;
            this.#graph.show(graph, context);
        }
    }

    /**
     * @param {FlowReport} report
     * @param {Place} place
     * @param {number} width
     * @return {GraphContext}
     */
    #contextOf({ flows, seconds }, place, width) {
        return {
            scope: [place.namespace, place.workload, place.expand, place.since].join("\n"),
            selection: place.select,
            zoom: place.zoom,
            workloads: workloadsOf(flows, this.#inventory),
            isUnreachable: unreachableTest(this.#model),
            seconds,
            width,
        };
    }
}

/** @param {Model} model @return {(end: End) => boolean} */
function unreachableTest(model) {
    // A replaced host leaves a lost namesake behind.
    const lost = new Set();
    Map.groupBy(model.hosts(), (host) => host.name).forEach((namesakes, name) => {
        if (namesakes.every((host) => model.isUnreachable(host))) {
            lost.add(name);
        }
    });
    return (end) => lost.has(end.host) || Boolean(model.byPeer().get(end.host)?.gone);
}

/** @param {Place} place */
function expandedOf({ expand }) {
    return expand.split(" ").filter(Boolean).map(unescaped).slice(-EXPANDED_MAX);
}

/** @param {Place} place */
function queryOf(place) {
    return [
        ["since", periodOf(place)],
        ["by", "workload"],
        ...(["", HOSTS, DOMAINS].includes(place.namespace) ? [] : [["namespace", place.namespace]]),
        ...expandedOf(place).map((name) => ["expand", name]),
    ];
}

/** @param {Graph} graph @param {FlowReport} report */
function summaryOf({ nodes, edges, edgeCount }, { seconds }) {
    const rates = `Rates over ${lasting(1000 * seconds)}.`;
    if (edges.length < edgeCount) {
        const part = `${number(edges.length)} of ${count(edgeCount, "edge")}`;
        return `Showing ${part}: denied first, then the busiest. Choose a workload. ${rates}`;
    }
    const denied = edges.filter((edge) => edge.isDenied).length;
    const hint = nodes.some((node) => node.level === "group") ? " Select a group to open it." : "";
    return `${count(edgeCount, "edge")}, ${number(denied)} denied.${hint} ${rates}`;
}
