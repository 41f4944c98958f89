// The selection of the service map: its flows, its actions, and why denied traffic is denied.

import { href } from "./address.js";
import { DecisionView } from "./decision.js";
import { el, keep, set, sign, write } from "./dom.js";
import { escaped, isContainer, isWithin, nameOf, rateOf, selected, selectionOf } from "./flows.js";
import { totalOf } from "./graph.js";
import { explainFlow } from "./policy.js";
import { Poller } from "./poller.js";
import { Table } from "./table.js";
import { count, inOrder, number, orderOf } from "./words.js";

/** The daemon's limit on expanded workloads. */
export const EXPANDED_MAX = 16;
const EXPLAIN_INTERVAL = 10_000;
const ROWS = 25;

export class SelectionView {
    /** @type {Poller<Decision & {query?: PolicyQuery}>} */
    #explanations;
    /** The flow to explain. @type {Flow | undefined} */
    #denied;

    /** @param {() => void} render */
    constructor(render) {
        this.#explanations = new Poller(EXPLAIN_INTERVAL, render);
        this.title = el("h2");
        this.facts = el("small");
        this.actions = el("span", { class: "actions" });
        this.path = el("a", { class: "action" }, "Show path");
        this.close = el("a", { class: "close", href: "#select=", "aria-label": "Deselect" }, "×");
        this.decision = new DecisionView();
        this.nothing = el("p", {}, "No flows in this period.");
        this.table = flowTable();
        this.element = el(
            "section",
            { class: "selection", "aria-label": "Flows" },
            el("header", {}, this.title, this.facts, this.actions, this.path, this.close),
            this.decision.element,
            this.nothing,
            this.table.element,
        );
    }

    /** @param {Flow[]} all @param {GraphContext} context @param {string[]} expanded */
    show(all, { selection, workloads, seconds }, expanded) {
        const rows = rowsOf(selected(all, selection), seconds);
        const [from, to, verdict] = selection.split(" ");
        const ends = [
            ...rows.slice(0, 1).flatMap((row) => [row.source, row.destination]),
            ...[...workloads.values()].flatMap((one) => [one.end, ...one.containers]),
        ];
        const [source, target] = [from, to].map((key) => ends.find((end) => isWithin(end, key)));
        const names = [source && nameOf(source, from), target && nameOf(target, to)];
        const workload = to ? undefined : workloads.get(source?.workloadKey ?? "");
        write(this.title, names.filter(Boolean).join(" → ") || "Flows");
        write(this.facts, source && workload ? factsOf(source, from, workload) : "");
        keep(
            this.actions,
            workload ? actionsOf(workload, expanded) : [],
            ({ key }) => key,
            ({ key }) => el("a", { class: `action ${key}` }),
            (link, { text, target }) => {
                write(link, text);
                set(link, "href", href(target));
            },
        );
        this.element.hidden = !selection && !rows.length;
        this.element.classList.toggle("pinned", Boolean(selection));
        this.close.hidden = !selection;
        this.nothing.hidden = rows.length > 0;
        this.table.element.hidden = !rows.length;
        this.table.show(rows);
        this.#denied = verdict === "denied" ? rows[0] : undefined;
    }

    /** Keeps the explanation of a denied selection current. @param {string} since */
    explain(since) {
        const flow = this.#denied;
        const decision =
            flow && this.#explanations.poll(selectionOf(flow), () => explainFlow(flow, since));
        const summary = "It was denied, but this host's current policies allow it.";
        this.decision.show(decision?.level === "ok" ? { ...decision, summary } : decision);
        this.path.hidden = !decision?.query;
        set(this.path, "href", href({ view: "path", ...decision?.query }));
    }
}

/** @param {End} end @param {string} key @param {Workload} workload */
function factsOf(end, key, { containers }) {
    const facts =
        key === end.workloadKey
            ? [end.ownerKind, isContainer(end) ? count(containers.length, end.kind) : end.kind]
            : [end.workloadName, end.host, ...end.addresses];
    return facts.filter(Boolean).join(", ");
}

/** @param {Workload} workload @param {string[]} expanded */
function actionsOf({ key, end, hasFlows }, expanded) {
    /** @type {{key: string, text: string, target: Partial<Place>}[]} */
    const actions = [
        { key: "focus", text: "Show only its traffic", target: { workload: key, namespace: "" } },
    ];
    if (isContainer(end) || end.kind === "external") {
        const others = expanded.filter((name) => name !== end.workloadName);
        const isOpen = others.length < expanded.length;
        const next = isOpen ? others : [...others, end.workloadName].slice(-EXPANDED_MAX);
        const members = isContainer(end) ? `${end.kind}s` : "addresses";
        actions.unshift({
            key: "expand",
            text: isOpen ? "Collapse" : `Expand to ${members}`,
            target: { expand: next.map(escaped).join(" "), select: key },
        });
    }
    return hasFlows ? actions : [];
}

/**
 * Denied flows first, then those that an audited policy would deny, then by name, so that rows stay
 * in place while their numbers change.
 *
 * @param {Flow[]} flows
 * @param {number} seconds
 * @return {FlowRow[]}
 */
function rowsOf(flows, seconds) {
    /** @param {Flow} flow */
    const keyOf = (flow) =>
        [
            !flow.isDenied,
            !flow.wouldDenyAt,
            selectionOf(flow),
            flow.service,
            flow.deniedAt,
            flow.policies,
            flow.wouldDenyBy,
            flow.answerExpired,
        ].join(" ");
    return [...Map.groupBy(flows, keyOf)]
        .map(([key, alike]) => ({
            ...alike[0],
            ...totalOf(alike),
            order: `${orderOf(key)} ${key}`,
            seconds,
        }))
        .sort(inOrder);
}

/** @param {FlowRow} row */
function verdictCell(row) {
    const policies = el("small", { class: "line" }, row.policies?.join(", "));
    const target = { href: href({ select: selectionOf(row) }), title: "Explain" };
    /** @param {string} text */
    const remark = (text) => el("small", { class: "line" }, text);
    const remarks = [
        row.wouldDenyAt
            ? remark(`Would be denied at ${row.wouldDenyAt} by ${row.wouldDenyBy?.join(", ")}`)
            : null,
        row.answerExpired ? remark("Its DNS answer has expired; see --policy-dns-grace") : null,
    ];
    return row.isDenied
        ? [sign("fail", ""), el("a", target, `Denied at ${row.deniedAt}`), policies, ...remarks]
        : [row.wouldDenyAt ? sign("warn", "") : null, "Allowed", policies, ...remarks];
}

function flowTable() {
    /** @type {(title: string, by: (row: FlowRow) => number) => Column<FlowRow>} */
    const counter = (title, by) => ({
        title,
        name: "number spare",
        by,
        fill: (row) => number(by(row)),
    });
    /** @type {Column<FlowRow>[]} */
    const columns = [
        {
            title: "Source",
            name: "end",
            by: (row) => nameOf(row.source),
            fill: (row) => nameOf(row.source),
        },
        {
            title: "Destination",
            name: "end",
            by: (row) => nameOf(row.destination),
            fill: ({ destination, service }) => [
                nameOf(destination),
                service ? el("small", { class: "line" }, `via ${service}`) : null,
            ],
        },
        { title: "Port", name: "port", by: (row) => row.port, fill: (row) => row.portLabel },
        { title: "Verdict", name: "state end", fill: verdictCell },
        counter("Connections", (row) => row.connections),
        counter("Failed", (row) => row.failed),
        {
            title: "Rate",
            name: "number",
            by: (row) => row.bytes,
            fill: (row) => rateOf(row, row.seconds),
        },
    ];
    /** @param {FlowRow} row */
    const signOf = (row) => [row.connections, row.failed, rateOf(row, row.seconds)].join();
    return new Table("Flows", columns, { keyOf: (row) => row.order, signOf }, ROWS);
}
