// Each host's share of the allocation range, and the containers behind each DNS name.

import { el, hostLink, svg, unreachableMark, write } from "./dom.js";
import { share, Table } from "./table.js";

export class AddressView {
    #model;

    /** @param {Model} model */
    constructor(model) {
        this.#model = model;
        this.range = el("p");
        this.domain = el("p");
        this.shares = shareTable(model);
        this.names = nameTable(model);
        this.element = el(
            "section",
            { class: "names", "aria-label": "Addresses and names" },
            el("h2", {}, "Addresses"),
            this.range,
            this.shares.element,
            el("h2", {}, "DNS names"),
            this.domain,
            this.names.element,
        );
    }

    show() {
        const self = this.#model.self();
        const hosts = this.#model.hosts().filter((host) => host.addresses);
        const gone = hosts.filter((host) => host.gone);
        const lost = gone.length
            ? ` Lost hosts keep their share until “weave rmpeer” reassigns it.`
            : "";
        write(
            this.range,
            self.range
                ? `Addresses are allocated from ${self.range}.${lost}`
                : "Address allocation is disabled on this host.",
        );
        this.shares.element.hidden = !hosts.length;
        this.shares.show(hosts);
        const names = byName(this.#model.containers());
        const domain = (self.domain ?? "").replace(/\.$/, "");
        write(
            this.domain,
            names.length
                ? `${share(names.length, names.length, "name")} in ${domain}.`
                : "No container has a DNS name yet.",
        );
        this.names.element.hidden = !names.length;
        this.names.show(names);
    }
}

/** Groups containers by DNS name: {name, containers}. @param {Container[]} containers */
function byName(containers) {
    /** @type {Map<string, Container[]>} */
    const names = new Map();
    for (const container of containers) {
        for (const name of container.names) {
            names.set(name, [...(names.get(name) ?? []), container]);
        }
    }
    return [...names].map(([name, all]) => ({ name: name.replace(/\.$/, ""), containers: all }));
}

/** @param {Model} model */
function shareTable(model) {
    /** @param {Host} host */
    const bar = ({ addresses }) =>
        svg(
            "svg",
            {
                class: "share",
                viewBox: "0 0 100 6",
                preserveAspectRatio: "none",
                "aria-hidden": "true",
            },
            svg("rect", { class: "all", width: 100, height: 6 }),
            svg("rect", { width: addresses, height: 6 }),
        );
    /** @type {Column<Host>[]} */
    const columns = [
        {
            title: "Host",
            name: "name",
            fill: (host) => [hostLink(host), unreachableMark(model, host)],
        },
        {
            title: "Share",
            name: "number",
            by: (host) => host.addresses ?? 0,
            fill: (host) => `${host.addresses} %`,
        },
        { title: "Proportion", name: "wide", fill: bar },
    ];
    return new Table(
        "Shares of the address range",
        columns,
        {
            keyOf: (host) => host.peer,
            signOf: (host) => [host.label, host.addresses, model.isUnreachable(host)].join("\n"),
        },
        12,
    );
}

/** @param {Model} model */
function nameTable(model) {
    /** @type {Column<DnsName>[]} */
    const columns = [
        { title: "Name", name: "name", by: ({ name }) => name, fill: ({ name }) => name },
        {
            title: "Addresses",
            name: "address",
            fill: ({ containers }) =>
                containers
                    .flatMap((one) => one.addresses)
                    .map((address) => el("span", { class: "line" }, address)),
        },
        {
            title: "Host",
            name: "at",
            fill: ({ containers }) =>
                [...new Set(containers.map((one) => one.host))].map((host) =>
                    el("span", { class: "line" }, hostLink(host), unreachableMark(model, host)),
                ),
        },
    ];
    /** @param {DnsName} name */
    const signOf = ({ containers }) =>
        containers
            .map((one) => [
                one.addresses,
                one.host.label,
                one.host.key,
                model.isUnreachable(one.host),
            ])
            .join("\n");
    return new Table("DNS names", columns, { keyOf: ({ name }) => name, signOf }, 50);
}
