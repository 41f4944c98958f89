// Fetches flow reports, and gives their ends the keys by which the map and the URL refer to them.

import { get } from "./poller.js";
import { count, frequency, rate } from "./words.js";

/** The group of all hosts; no namespace or Compose project can have this name. */
export const HOSTS = "(hosts)";
/** The same for all domain names. */
export const DOMAINS = "(domains)";
const MANY_PORTS = -1;

/** Escapes spaces, which separate the keys in a list. @param {string} text */
export const escaped = (text) => text.replace(/[% ]/g, encodeURIComponent);
/** @param {string} text */
export const unescaped = (text) => text.replace(/%2[05]/g, decodeURIComponent);

/** @param {End} end */
export const isContainer = ({ kind }) => kind === "pod" || kind === "container";

/**
 * @param {string[][]} query
 * @return {Promise<FlowReport | string>} the report, or why there is none
 */
export async function fetchFlows(query) {
    const { ok, text } = await get("/flows", query);
    try {
        return ok ? reportOf(JSON.parse(text)) : text.trim() || "The request failed.";
    } catch {
        return "The response is not a flow report.";
    }
}

/** @param {Wire.FlowReport} report @return {FlowReport} */
function reportOf(report) {
    const ends = report.ends.map(endOf);
    return {
        ...report,
        seconds: Math.max(1, (report.to - report.from) / 1000),
        inventory: (report.inventory ?? []).map((at) => ends[at]),
        flows: report.flows.map((flow) => ({
            ...flow,
            source: ends[flow.source],
            destination: flow.domain
                ? domainOf(report.ends[flow.destination], flow.domain)
                : ends[flow.destination],
            masqueradedAs: ends[flow.masqueradedAs],
            isDenied: flow.verdict === "denied",
            isOverflow: flow.port === MANY_PORTS,
            portLabel: portLabel(flow),
        })),
    };
}

/** @param {Wire.FlowEnd} end @return {End} */
function endOf({ kind, group = "", workload = "", name = "", host = "", ...rest }) {
    const workloadName = group ? `${group}/${workload}` : workload;
    const workloadKey = escaped(`${kind}:${workloadName}`);
    const shownGroup = kind === "host" ? HOSTS : group;
    return {
        kind,
        group: shownGroup,
        workload,
        workloadName,
        name,
        host,
        ownerKind: rest.ownerKind ?? "",
        addresses: rest.addresses ?? [],
        groupKey: escaped(`group:${shownGroup}`),
        workloadKey,
        key: name ? `${workloadKey}/${escaped(name)}@${escaped(host)}` : workloadKey,
    };
}

/** A name is the workload of its addresses. @param {Wire.FlowEnd} end @param {string} name */
function domainOf(end, name) {
    const named = endOf({ ...end, group: DOMAINS, workload: name });
    return { ...named, workloadName: name };
}

/** @param {Wire.Flow} flow */
function portLabel({ protocol = "", port }) {
    if (port === MANY_PORTS) {
        return "many ports";
    }
    return port ? `${protocol} ${port}` : protocol.replace(/^\d/, "protocol $&");
}

/** Whether a key names the end, its workload or its group. @param {End} end @param {string} key */
export function isWithin(end, key) {
    return key === end.key || key === end.workloadKey || key === end.groupKey;
}

/** The name of what a key stands for. @param {End} end within it @param {string} key */
export function nameOf(end, key = end.key) {
    if (key === end.groupKey) {
        return end.group;
    }
    return key === end.workloadKey ? end.workloadName : end.name;
}

/** The selection that stands for one flow. @param {Flow} flow */
export function selectionOf({ source, destination, verdict, portLabel }) {
    return [source.key, destination.key, verdict, escaped(portLabel)].join(" ");
}

/**
 * The flows of a selection.
 *
 * @param {Flow[]} flows
 * @param {string} selection a node's key, or "source destination verdict" and optionally a port;
 *     empty for all
 */
export function selected(flows, selection) {
    const [from, to, verdict, port] = selection.split(" ");
    return flows.filter((flow) =>
        to
            ? isWithin(flow.source, from) &&
              isWithin(flow.destination, to) &&
              flow.verdict === verdict &&
              (!port || flow.portLabel === unescaped(port))
            : !from || isWithin(flow.source, from) || isWithin(flow.destination, from),
    );
}

/**
 * Bytes per second, or attempts for denied traffic, whose bytes never arrive.
 *
 * @param {Pick<Flow, "isDenied" | "bytes" | "connections" | "packets">} traffic
 * @param {number} seconds
 */
export function rateOf({ isDenied, bytes, connections, packets }, seconds) {
    return isDenied ? frequency((connections || packets) / seconds) : rate(bytes / seconds);
}

/** What a report lacks, as sentences. @param {FlowReport} report */
export function shortcomings({ gaps, omitted, lostPackets, flows }) {
    const notes = [...Map.groupBy(gaps, (gap) => gap.reason)].map(([reason, alike]) => {
        const named = alike.slice(0, 3).map((gap) => gap.host);
        const rest = alike.length - named.length;
        const others = rest ? ` and ${count(rest, "other host")}` : "";
        return `Flows are missing from ${named.join(", ")}${others}: ${reason}`;
    });
    if (omitted) {
        notes.push(`The report is full and omits ${count(omitted, "flow")}. Select a namespace.`);
    }
    if (lostPackets) {
        notes.push(`A flow table was full: ${count(lostPackets, "packet")} not counted.`);
    }
    if (flows.some((flow) => flow.isOverflow)) {
        notes.push("Traffic beyond the flow limits, such as a port scan, appears as “many ports”.");
    }
    return notes;
}
