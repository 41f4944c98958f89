// Groups and orders findings so that the cause comes first. Pure functions.

import { count, lasting, number } from "./words.js";
import { deviates, LINKS, MISSING, PENDING } from "./mesh.js";

/** This many findings of one kind that share a host are merged into one about that host. */
const MANY = 4;

/**
 * Groups findings, most severe first. A host behind a firewall causes a finding for each of its
 * connections, but is one problem.
 *
 * @param {Finding[]} findings
 */
export function gathered(findings) {
    /** @type {FindingGroup[]} */
    const groups = [];
    for (const alike of Map.groupBy(findings, (one) => `${one.level} ${one.subject}`).values()) {
        let rest = alike;
        for (let host = common(rest); host; host = common(rest)) {
            const theirs = rest.filter((one) => one.hosts.includes(host));
            rest = rest.filter((one) => !one.hosts.includes(host));
            groups.push(aboutOne(host, theirs));
        }
        groups.push(...rest.map((one) => ({ ...one, items: [] })));
    }
    return groups.sort(
        (one, other) =>
            rank(one) - rank(other) ||
            other.hosts.length - one.hosts.length ||
            other.since - one.since,
    );
}

/** Faults, warnings, then advisories with a missing password first. @param {FindingGroup} group */
function rank({ level, advisory, reason }) {
    if (advisory) {
        return reason === "NoPassword" ? 2 : 3;
    }
    return level === "fail" ? 0 : 1;
}

/**
 * The host that occurs in most findings, if it occurs in at least MANY.
 *
 * @param {Finding[]} findings
 */
function common(findings) {
    /** @type {Map<Host | undefined, number>} */
    const times = new Map();
    for (const { hosts } of findings) {
        hosts.forEach((host) => times.set(host, (times.get(host) ?? 0) + 1));
    }
    /** @type {Host | undefined} */
    let most;
    for (const [host, many] of times) {
        if (many >= MANY && many > (times.get(most) ?? 0)) {
            most = host;
        }
    }
    return most;
}

/** @param {Host} host @param {Finding[]} items @return {FindingGroup} */
function aboutOne(host, items) {
    const { reason, level, subject, advice, text } = items[0];
    const since = Math.min(...items.map((one) => one.since));
    const what = `${host.label}: ${number(items.length)} times ${subject}, such as: ${text}`;
    return {
        key: `${host.peer} ${level} ${subject}`,
        reason,
        level,
        subject,
        text: what,
        advice,
        since,
        hosts: [host],
        items,
    };
}

/**
 * The one-line status of the mesh.
 *
 * @param {Model} model
 * @param {number} now
 * @return {{level: Level, text: string, more: string}}
 */
export function verdict(model, now) {
    const state = meshVerdict(model, now);
    const advisories = model.findings().filter((group) => group.advisory).length;
    if (!advisories) {
        return state;
    }
    const security = count(advisories, "security warning");
    return state.level === "ok"
        ? { ...state, level: "warn", text: `The mesh is healthy; ${security}` }
        : { ...state, text: `${state.text}; ${security}` };
}

/**
 * The verdict without advisories.
 *
 * @param {Model} model
 * @param {number} now
 * @return {{level: Level, text: string, more: string}}
 */
function meshVerdict(model, now) {
    const groups = model.findings().filter((group) => !group.advisory);
    const faults = groups.filter((group) => group.level === "fail").length;
    const warnings = groups.length - faults;
    if (groups.length === 1) {
        const [{ level, since }] = groups;
        const kind = level === "fail" ? "One fault" : "One warning";
        return { level, text: `${kind}, for ${lasting(now - since)}`, more: summary(model) };
    }
    if (groups.length) {
        const parts = [faults && count(faults, "fault"), warnings && count(warnings, "warning")];
        return {
            level: faults ? "fail" : "warn",
            text: parts.filter(Boolean).join(" and "),
            more: summary(model),
        };
    }
    const isOdd = LINKS.some(
        ({ level }, state) => "warn fail".includes(level) && isFound(model.mesh(), state),
    );
    /** @type {[Level, string]} */
    const [level, text] = !model.self().ready
        ? ["warn", "This host is not ready yet"]
        : isOdd
          ? ["warn", "Some connections are abnormal"]
          : ["ok", "All is well"];
    return { level, text, more: summary(model) };
}

/** @param {Mesh} mesh @param {number} state */
const isFound = (mesh, state) => mesh.counts[state] > 0 && deviates(mesh, state);

/** "30 hosts, 312 containers; all connected, encrypted". @param {Model} model */
function summary(model) {
    const lost = new Set(model.lostHosts());
    const hosts = model.hosts().filter((host) => !host.gone || lost.has(host));
    const containers = model.containers().filter((one) => !one.isHost);
    /** @param {Host[]} places the host of each item @param {string} noun */
    const tally = (places, noun) => {
        const many = places.filter((host) => model.isUnreachable(host)).length;
        return `${count(places.length, noun)}${many ? ` (${number(many)} unreachable)` : ""}`;
    };
    const left = model.hosts().length - hosts.length;
    const parts = [
        tally(hosts, "host"),
        left ? `${number(left)} removed` : "",
        tally(
            containers.map((one) => one.host),
            "container",
        ),
    ];
    return `${parts.filter(Boolean).join(", ")}; ${connections(model)}`;
}

/** @param {Model} model */
function connections(model) {
    const mesh = model.mesh();
    const parts = [];
    const [, ...apart] = mesh.islands;
    const alone = apart.filter((island) => island.length === 1).length;
    if (alone < apart.length) {
        parts.push(`split into ${apart.length - alone + 1} parts that do not reach each other`);
    }
    if (alone) {
        parts.push(`${count(alone, "host")} without connections`);
    }
    for (let state = LINKS.length - 1; state > 0; state--) {
        if (isFound(mesh, state)) {
            const isPlain = state === MISSING || state === PENDING;
            const many = isPlain
                ? count(mesh.counts[state], "connection")
                : number(mesh.counts[state]);
            parts.push(`${many} ${LINKS[state].sum}`);
        }
    }
    if (!parts.length) {
        parts.push(wholeness(model));
    }
    return `${parts.join(", ")}, ${model.self().encryption ? "encrypted" : "not encrypted"}`;
}

/** Describes a mesh whose reachable hosts have no abnormal connection. @param {Model} model */
function wholeness(model) {
    const present = model.hosts().filter((host) => !host.gone).length;
    if (model.losses().length) {
        return present > 1 ? `${number(present)} hosts connected` : "no peer connected";
    }
    return present > 1 ? "all connected" : "no peers";
}
