// The host table and the container table, shown one at a time, and the search that filters both.

import { adjust, go, read } from "./address.js";
import { el, hostLink, set, sign, unreachableMark, write } from "./dom.js";
import { told } from "./health.js";
import { findContainers, findHosts } from "./search.js";
import { share, Table } from "./table.js";
import { number, withoutEnd } from "./words.js";

const TYPED = 120;

export class List {
    #model;
    #timer = 0;
    #hosts;
    #containers;

    /**
     * @param {Model} model
     * @param {HTMLInputElement} search
     * @param {MediaQueryList} isWide whether the list is shown beside the other views
     */
    constructor(model, search, isWide) {
        this.#model = model;
        this.search = search;
        this.tabs = {
            hosts: el("a", { href: "#list=hosts" }),
            containers: el("a", { href: "#list=containers" }),
        };
        this.nothing = el("p", { class: "empty", hidden: true });
        this.#hosts = hostTable(model);
        this.#containers = containerTable(model);
        this.element = el(
            "section",
            { class: "list", "aria-label": "Hosts and containers" },
            el("nav", { class: "switch", "aria-label": "List" }, Object.values(this.tabs)),
            this.nothing,
            this.#hosts.element,
            this.#containers.element,
        );
        search.addEventListener("input", () => {
            clearTimeout(this.#timer);
            // Clear the selected host, whose panel would cover the results.
            const place = {
                search: search.value,
                host: "",
                ...(isWide.matches ? {} : { view: "" }),
            };
            this.#timer = setTimeout(() => {
                this.#timer = 0;
                adjust(place);
            }, TYPED);
        });
        /** @type {HTMLFormElement} */ (search.form).addEventListener("submit", (event) => {
            event.preventDefault();
            this.#openFirst();
        });
    }

    /** @param {Place} place */
    show(place) {
        // Pending input is newer than the URL.
        if (!this.#timer && this.search.value !== place.search) {
            this.search.value = place.search;
        }
        const hosts = findHosts(this.#model.hosts(), place.search);
        const containers = findContainers(this.#model.containers(), place.search);
        this.first = hosts[0] ?? containers[0]?.host;
        this.found = place.search ? foundAt(hosts, containers) : null;
        const wanted = place.list === "containers" ? "containers" : "hosts";
        // Switch tables automatically if only the other one has matches.
        const isOther = place.search && !(wanted === "hosts" ? hosts : containers).length;
        const isHosts =
            (wanted === "hosts") !== Boolean(isOther && hosts.length + containers.length);
        write(this.tabs.hosts, share(hosts.length, this.#model.hosts().length, "host"));
        write(
            this.tabs.containers,
            share(containers.length, this.#model.containers().length, "container"),
        );
        set(this.tabs.hosts, "aria-current", isHosts ? "true" : null);
        set(this.tabs.containers, "aria-current", isHosts ? null : "true");
        this.#hosts.element.hidden = !isHosts || !hosts.length;
        this.#containers.element.hidden = isHosts || !containers.length;
        const chosen = this.#model.host(place.host);
        if (isHosts) {
            this.#hosts.show(hosts, (host) => host === chosen);
        } else {
            this.#containers.show(containers, (container) => container.host === chosen);
        }
        this.nothing.hidden = Boolean(isHosts ? hosts.length : containers.length);
        write(this.nothing, place.search ? `No match for “${place.search}”.` : "None yet.");
    }

    /** Returns to the host's row after its panel is closed. @param {Host | undefined} host */
    reveal(host) {
        const links = /** @type {HTMLElement[]} */ ([
            ...this.element.querySelectorAll("tbody th a"),
        ]);
        links.find((link) => link.title === host?.label)?.focus();
    }

    /** Enter opens the first match. */
    #openFirst() {
        clearTimeout(this.#timer);
        this.#timer = 0;
        adjust({ search: this.search.value });
        this.show(read());
        if (this.search.value && this.first) {
            go({ host: this.first.key });
        }
    }
}

/**
 * Maps each host to its matching containers; the list is empty if the host itself matches.
 *
 * @param {Host[]} hosts
 * @param {Container[]} containers
 */
function foundAt(hosts, containers) {
    /** @type {Found} */
    const found = new Map(hosts.map((host) => [host, []]));
    for (const container of containers) {
        found.set(container.host, [...(found.get(container.host) ?? []), container]);
    }
    return found;
}

/** @param {Model} model */
function hostTable(model) {
    /** @param {Host} host */
    const sumOf = (host) => model.connections(host);
    /** @param {Host} host */
    const healthOf = (host) => model.health().get(host);
    /** @param {Host} host */
    const manyAt = (host) => model.at().get(host.peer)?.length ?? 0;
    const worst = ["gone", "fail", "warn", "ok"];
    /** @param {Host} host */
    const textOf = (host) => told(healthOf(host), model.now());
    /** @param {Host} host */
    const connections = (host) => {
        const { connected, wanted } = sumOf(host);
        const isWhole = connected === wanted || healthOf(host).level === "ok";
        return host.gone ? "–" : `${number(connected)}${isWhole ? "" : ` of ${number(wanted)}`}`;
    };
    /** @type {Column<Host>[]} */
    const columns = [
        {
            title: "Host",
            name: "name",
            hint: "Sort by severity",
            by: (host) => worst.indexOf(healthOf(host).level),
            fill: (host) => [
                sign(healthOf(host).level),
                hostLink(host),
                host.isSelf ? el("small", { class: "tag" }, "this host") : null,
                textOf(host) ? el("small", { class: "trouble" }, textOf(host)) : null,
            ],
        },
        { title: "Containers", name: "number", by: manyAt, fill: (host) => number(manyAt(host)) },
        {
            title: "Connections",
            name: "number",
            by: (host) => sumOf(host).connected,
            fill: connections,
        },
        {
            title: "Addresses",
            name: "number spare",
            hint: "Share of the address range",
            by: (host) => host.addresses ?? 0,
            fill: (host) => (host.addresses ? `${host.addresses} %` : "–"),
        },
    ];
    /** @param {Host} host */
    const signOf = (host) =>
        [
            healthOf(host).level,
            textOf(host),
            host.label,
            host.isSelf,
            manyAt(host),
            connections(host),
            host.addresses,
        ].join("\n");
    return new Table("Hosts", columns, { keyOf: (host) => host.peer, signOf });
}

/** @param {Model} model */
function containerTable(model) {
    /** @type {Column<Container>[]} */
    const columns = [
        {
            title: "Container",
            name: "name container",
            by: (one) => one.label.toLowerCase(),
            fill: (one) => [
                el("span", {}, one.label),
                one.namespace ? el("small", {}, one.namespace) : null,
            ],
        },
        {
            title: "Addresses",
            name: "address",
            fill: (one) => one.addresses.map((address) => el("span", { class: "line" }, address)),
        },
        {
            title: "DNS names",
            name: "dns spare",
            fill: (one) =>
                one.names.map((name) =>
                    el(
                        "span",
                        { class: "line", title: name },
                        withoutEnd(name, model.self().domain),
                    ),
                ),
        },
        {
            title: "Host",
            name: "at",
            by: (one) => one.host.label.toLowerCase(),
            fill: (one) => [hostLink(one.host), unreachableMark(model, one.host)],
        },
    ];
    /** @param {Container} one */
    const signOf = (one) =>
        [
            one.label,
            one.namespace,
            one.addresses,
            one.names,
            one.host.label,
            one.host.key,
            model.isUnreachable(one.host),
        ].join("\n");
    return new Table("Containers", columns, { keyOf: (one) => one.key, signOf });
}
