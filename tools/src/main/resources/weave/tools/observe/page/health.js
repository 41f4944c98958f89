// Summarises each host's health as a level and a short text. Pure functions.

import { LINKS, PENDING } from "./mesh.js";
import { count, lasting, number } from "./words.js";

/** @type {(Level | undefined)[]} */
const RANKS = ["ok", "warn", "fail", "gone"];

/**
 * Maps each host to {level, text, short, since}; the texts are empty for a healthy host.
 *
 * @param {Host[]} hosts
 * @param {Mesh} mesh
 * @param {FindingGroup[]} findings
 */
export function healthOf(hosts, mesh, findings) {
    /** @type {Map<Host, Health>} */
    const healths = new Map();
    const near = mesh.islands.find((island) => island.some((at) => hosts[at].isSelf));
    const reached = near && new Set(near);
    hosts.forEach((host, at) => {
        const isCutOff = reached !== undefined && !reached.has(at);
        healths.set(host, ofConnections(host, mesh.sums[at], isCutOff));
    });
    for (const { level, subject, text, since, hosts: concerned, items } of findings) {
        // For a connection between two hosts, the mesh model determines which end is at fault.
        const [host] = concerned;
        if (
            concerned.length === 1 &&
            RANKS.indexOf(level) > RANKS.indexOf(healths.get(host)?.level)
        ) {
            healths.set(host, {
                level,
                text: items.length ? `trouble with ${subject}` : text,
                short: subject,
                since,
            });
        }
    }
    return /** @type {TotalMap<Host, Health>} */ (healths);
}

/** @param {Host} host @param {Sum} sum @param {boolean} isCutOff @return {Health} */
function ofConnections(host, { own, connected, worst }, isCutOff) {
    if (host.gone) {
        const text = "unreachable";
        return { level: "gone", text, short: text, since: host.gone, isUnreachable: true };
    }
    if (isCutOff) {
        const text = connected ? "no path from this host" : "no connections";
        return { level: "fail", text, short: "cut off", isUnreachable: true };
    }
    if (!own || LINKS[worst].level === "note") {
        return { level: "ok", text: "", short: "" };
    }
    const { name, word } = LINKS[worst];
    const isWaiting = worst >= PENDING;
    const text = isWaiting
        ? `${count(own, "connection")} ${name}`
        : `${count(own, "connection")}: ${word}`;
    return { level: "warn", text, short: isWaiting ? `${number(own)} ${name}` : word };
}

/**
 * The health as text, with its duration.
 *
 * @param {Health} health
 * @param {number} now
 */
export function told({ text, since }, now) {
    return since ? `${text}, ${lasting(now - since)}` : text;
}
