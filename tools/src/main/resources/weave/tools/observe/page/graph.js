// Reduces flows to a graph that is small enough to read. Pure functions.

import { DOMAINS, HOSTS, nameOf } from "./flows.js";
import { inOrder, orderOf } from "./words.js";

/** The most that the map draws. */
const LIMITS = { nodes: 30, edges: 45 };
/** The containers of a workload line up side by side, so more of them stay readable. */
const EXPANDED_LIMITS = { nodes: 50, edges: 90 };
/** The size of an excerpt from a graph that exceeds the limits. */
const EXCERPT_LIMITS = { nodes: 24, edges: 30 };
/** The denied edges of one source that take precedence, so that a scan cannot fill the excerpt. */
const DENIED_PER_SOURCE = 4;

/**
 * All workloads that run or have flows, by key and in name order.
 *
 * @param {Flow[]} flows
 * @param {End[]} inventory
 */
export function workloadsOf(flows, inventory) {
    /** @type {Map<string, Workload>} */
    const all = new Map();
    /** @param {End} end */
    const of = (end) => {
        const key = end.workloadKey;
        const workload = all.get(key) ?? {
            key,
            end,
            order: orderOf(`${end.group} ${end.workload} ${key}`),
            containers: [],
            hasFlows: false,
            isDenied: false,
        };
        all.set(key, workload);
        return workload;
    };
    inventory.forEach((end) => of(end).containers.push(end));
    for (const flow of flows) {
        for (const workload of [of(flow.source), of(flow.destination)]) {
            workload.hasFlows = true;
            workload.isDenied ||= flow.isDenied;
        }
    }
    return new Map([...all].sort(([, one], [, other]) => inOrder(one, other)));
}

/**
 * Builds the graph. If it is too large, each group becomes one node; if it still is, only an
 * excerpt remains.
 *
 * @param {Flow[]} flows
 * @param {GraphOptions} options
 * @return {Graph}
 */
export function graphOf(flows, { openGroup, expanded, inventory, drawn }) {
    const plain = edgesOf(flows, (end) => end.workloadKey);
    const groups = new Set(nodesOf(plain).map((node) => node.end.group));
    const named = [...groups].filter((group) => !["", HOSTS, DOMAINS].includes(group));
    const open = ["", openGroup || (named.length === 1 ? named[0] : "")];
    const isSmall = fits(plain, LIMITS);
    /** @param {End} end */
    const keyOf = (end) => {
        if (!isSmall && !open.includes(end.group)) {
            return end.groupKey;
        }
        return expanded.includes(end.workloadName) ? end.key : end.workloadKey;
    };
    const all = edgesOf(flows, keyOf).filter(
        ({ from, to, isDenied }) => isDenied || from !== to || from.level !== "group",
    );
    const isExpanded = nodesOf(all).some((node) => node.level === "container");
    const edges = fits(all, isExpanded ? EXPANDED_LIMITS : LIMITS)
        ? all
        : excerpt(all, isExpanded ? EXPANDED_LIMITS : EXCERPT_LIMITS, drawn);
    const nodes = nodesOf(edges);
    if (edges === all) {
        const shown = new Set(nodes.map((node) => node.end.workloadKey));
        const members = inventory.filter((end) => shown.has(end.workloadKey));
        addUnconnected(nodes, [...nodesOf(plain).map((node) => node.end), ...members], keyOf);
    }
    return { nodes: nodes.sort(inOrder), edges: edges.sort(inOrder), edgeCount: all.length };
}

/**
 * Adds groups that have only internal traffic, and the idle containers of expanded workloads.
 *
 * @param {MapNode[]} nodes
 * @param {End[]} ends
 * @param {(end: End) => string} keyOf
 */
function addUnconnected(nodes, ends, keyOf) {
    const keys = new Set(nodes.map((node) => node.key));
    for (const end of ends) {
        const key = keyOf(end);
        if (!keys.has(key) && !keys.has(end.workloadKey) && keys.size < EXPANDED_LIMITS.nodes) {
            keys.add(key);
            nodes.push(nodeOf(end, key));
        }
    }
}

/** @param {End} end @param {string} key @return {MapNode} */
function nodeOf(end, key) {
    const level =
        key === end.groupKey ? "group" : key === end.workloadKey ? "workload" : "container";
    return { key, end, level, name: nameOf(end, key), order: orderOf(key) };
}

/**
 * One edge for each direction and verdict.
 *
 * @param {Flow[]} flows
 * @param {(end: End) => string} keyOf
 */
function edgesOf(flows, keyOf) {
    /** @type {Map<string, MapNode>} */
    const nodes = new Map();
    /** @param {End} end */
    const node = (end) => {
        const found = nodes.get(keyOf(end)) ?? nodeOf(end, keyOf(end));
        nodes.set(found.key, found);
        return found;
    };
    const byKey = Map.groupBy(
        flows,
        (flow) => `${keyOf(flow.source)} ${keyOf(flow.destination)} ${flow.verdict}`,
    );
    return [...byKey].map(([key, alike]) => {
        const [from, to] = [node(alike[0].source), node(alike[0].destination)];
        const ports = alike
            .sort(
                (one, other) => one.port - other.port || (one.portLabel < other.portLabel ? -1 : 1),
            )
            .map((flow) => flow.portLabel);
        return /** @type {MapEdge} */ ({
            key,
            from,
            to,
            order: `${from.order} ${to.order} ${alike[0].verdict}`,
            isDenied: alike[0].isDenied,
            ports: [...new Set(ports)],
            ...totalOf(alike),
        });
    });
}

/** @param {Wire.FlowCounts[]} flows */
export function totalOf(flows) {
    const total = { connections: 0, failed: 0, packets: 0, bytes: 0 };
    for (const flow of flows) {
        total.connections += flow.connections;
        total.failed += flow.failed;
        total.packets += flow.packets;
        total.bytes += flow.bytes;
    }
    return total;
}

/** @param {MapEdge[]} edges */
function nodesOf(edges) {
    return [...new Set(edges.flatMap(({ from, to }) => [from, to]))];
}

/** @param {MapEdge[]} edges @param {typeof LIMITS} limits */
function fits(edges, limits) {
    return edges.length <= limits.edges && nodesOf(edges).length <= limits.nodes;
}

/**
 * Chooses denied edges first, then the busiest. Edges that are already drawn keep their place, or
 * the map would change whenever one rate overtook another.
 *
 * @param {MapEdge[]} edges
 * @param {typeof LIMITS} limits
 * @param {Set<string>} drawn
 */
function excerpt(edges, limits, drawn) {
    /** @param {MapEdge} edge */
    const rank = (edge) => Number(drawn.has(edge.key));
    const ranked = edges.toSorted(
        (one, other) => rank(other) - rank(one) || other.bytes - one.bytes,
    );
    const denied = Map.groupBy(
        ranked.filter((edge) => edge.isDenied),
        (edge) => edge.from,
    );
    const first = [...denied.values()]
        .flatMap((alike) => alike.slice(0, DENIED_PER_SOURCE))
        .sort((one, other) => rank(other) - rank(one));
    const chosen = [];
    const nodes = new Set();
    for (const edge of new Set([...first, ...ranked])) {
        const added = new Set([edge.from, edge.to].filter((node) => !nodes.has(node)));
        if (chosen.length < limits.edges && nodes.size + added.size <= limits.nodes) {
            chosen.push(edge);
            added.forEach((node) => nodes.add(node));
        }
    }
    return chosen;
}
