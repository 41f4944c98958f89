// Derives the views' data from the daemon's state. Each part is recomputed only after a change.

import { meshOf } from "./mesh.js";
import { gathered } from "./findings.js";
import { healthOf } from "./health.js";
import { inOrder, orderOf, withoutDomain } from "./words.js";

export class Model {
    /** @param {import("./store.js").Store} store */
    constructor(store) {
        /** @return {Partial<Wire.Self>} */
        this.self = () => store.one("self") ?? {};
        this.hosts = store.derive(
            ["host", "self"],
            remembering(
                (/** @type {Map<string, Host>} */ former) =>
                    hostsOf(store.all("host"), this.self(), former),
                (host) => host.peer,
            ),
        );
        this.byId = store.derive(["host", "self"], () => indexOf(this.hosts(), (host) => host.id));
        this.byPeer = store.derive(["host", "self"], () =>
            indexOf(this.hosts(), (host) => host.peer),
        );
        this.mesh = store.derive(["host", "self", "links"], () =>
            meshOf(this.hosts(), store.all("links")),
        );
        this.containers = store.derive(
            ["host", "self", "container"],
            remembering(
                (/** @type {Map<string, Container>} */ former) =>
                    containersOf(store.all("container"), this.byPeer(), former),
                (container) => container.key,
            ),
        );
        this.at = store.derive(["host", "self", "container"], () => byHost(this.containers()));
        this.findings = store.derive(["host", "self", "finding"], () =>
            gathered(concerned(store.all("finding"), this.byId())),
        );
        this.health = store.derive(["host", "self", "links", "finding"], () =>
            healthOf(this.hosts(), this.mesh(), this.findings()),
        );
        this.news = store.derive(["host", "self", "news"], () =>
            concerned(store.all("news"), this.byId()).sort((one, other) => other.at - one.at),
        );
        /** The findings about hosts that are lost, as opposed to those that have left for good. */
        this.losses = store.derive(["host", "self", "finding"], () =>
            concerned(store.all("finding"), this.byId()).filter(({ key }) =>
                key.startsWith("lost/"),
            ),
        );
        this.lostHosts = store.derive(["host", "self", "finding"], () =>
            this.losses().flatMap((finding) => finding.hosts),
        );
        this.now = () => store.now();
        let version = 0;
        /** Changes whenever anything about connections changes. */
        this.version = store.derive(["host", "self", "links", "rates"], () => ++version);
        /** @param {Host} host */
        this.rates = (host) => store.all("rates").get(host.peer);
        /** @param {Host} host */
        this.told = (host) => store.all("links").get(host.peer);
    }

    /** @param {Host} host */
    isUnreachable(host) {
        return Boolean(this.health().get(host).isUnreachable);
    }

    /** How many connections a host has, and should have, lost hosts included. @param {Host} host */
    connections(host) {
        const { connected, wanted } = this.mesh().sums[this.mesh().places.get(host.id)];
        return { connected, wanted: wanted + this.lostHosts().length };
    }

    /**
     * The host for a key in the URL: its nickname or its peer name.
     *
     * @param {string | undefined} key
     */
    host(key) {
        return key
            ? (this.byPeer().get(key) ??
                  this.hosts().find((host) => host.key === key || host.name === key))
            : undefined;
    }
}

/**
 * Passes `compute` its previous results by key, since few of thousands change at a time.
 *
 * @template T
 * @param {(former: Map<string, T>) => T[]} compute
 * @param {(item: T) => string} keyOf
 */
function remembering(compute, keyOf) {
    /** @type {Map<string, T>} */
    let former = new Map();
    return () => {
        const items = compute(former);
        former = indexOf(items, keyOf);
        return items;
    };
}

/**
 * @template T, K
 * @param {T[]} items
 * @param {(item: T) => K} keyOf
 */
function indexOf(items, keyOf) {
    return new Map(items.map((item) => [keyOf(item), item]));
}

/**
 * The hosts in name order. `label` is the display name, `short` omits the common domain, and `key`
 * identifies the host in URLs.
 *
 * @param {Map<string, Wire.Host>} told
 * @param {Partial<Wire.Self>} self
 * @param {Map<string, Host>} former
 * @return {Host[]}
 */
function hostsOf(told, self, former) {
    /** @type {Map<string | undefined, number>} */
    const times = new Map();
    told.forEach(({ name }) => times.set(name, (times.get(name) ?? 0) + 1));
    const hosts = [...told].map(([peer, value]) => {
        const { name = "" } = value;
        const isUnique = name !== "" && times.get(name) === 1;
        const label = isUnique ? name : `${name} ${peer}`.trim();
        return {
            peer,
            value,
            label,
            order: `${orderOf(label)} ${peer}`,
            key: isUnique ? name : peer,
        };
    });
    hosts.sort(inOrder);
    const short = withoutDomain(hosts.map((host) => host.label));
    return hosts.map((host, at) => {
        const known = former.get(host.peer);
        const isSelf = host.peer === self.host;
        const isSame =
            known?.value === host.value &&
            known.label === host.label &&
            known.short === short[at] &&
            known.isSelf === isSelf;
        return isSame ? known : { ...host.value, ...host, short: short[at], isSelf };
    });
}

/**
 * Unchanged containers keep their position, which leaves little to sort.
 *
 * @param {Map<string, Wire.Container>} told
 * @param {Map<string, Host>} hosts
 * @param {Map<string, Container>} former
 */
function containersOf(told, hosts, former) {
    /** @param {Container | undefined} one */
    const isSame = (one) =>
        one && told.get(one.key) === one.value && hosts.get(one.host.peer) === one.host;
    const containers = [...former.values()].filter(isSame);
    for (const [key, value] of told) {
        if (!isSame(former.get(key))) {
            const host = hosts.get(key.slice(0, key.indexOf("/")));
            if (host) {
                containers.push(containerOf(key, value, host));
            }
        }
    }
    return containers.sort(inOrder);
}

/** @param {string} key @param {Wire.Container} value @param {Host} host @return {Container} */
function containerOf(key, value, host) {
    const { name, namespace = "", addresses = [], names = [], host: isHost = false } = value;
    const label = isHost ? `${host.label} itself` : name || key.slice(key.indexOf("/") + 1);
    const order = `${orderOf(label)} ${key}`;
    return { key, value, label, order, namespace, addresses, names, isHost, host };
}

/** @param {Container[]} containers */
function byHost(containers) {
    /** @type {Map<string, Container[]>} */
    const at = new Map();
    for (const container of containers) {
        if (!container.isHost) {
            if (!at.has(container.host.peer)) {
                at.set(container.host.peer, []);
            }
            at.get(container.host.peer)?.push(container);
        }
    }
    return at;
}

/**
 * Resolves host IDs to hosts, dropping those that are no longer known.
 *
 * @template {{hosts?: number[]}} T
 * @param {Map<string, T>} told
 * @param {Map<number, Host>} byId
 * @return {Resolved<T>[]}
 */
function concerned(told, byId) {
    return [...told].map(([key, value]) => ({
        ...value,
        key,
        hosts: (value.hosts ?? []).map((id) => byId.get(id)).filter((host) => host !== undefined),
    }));
}
