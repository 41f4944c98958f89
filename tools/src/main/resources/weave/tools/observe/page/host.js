// The selected host: its connections with their measurements, its containers and its addresses.

import { el, hostLink, keep, set, sign, unreachableMark, write } from "./dom.js";
import { told } from "./health.js";
import { relationsOf } from "./relation.js";
import { Table } from "./table.js";
import { clock, count, lasting, loss, number, rate, roundTrip } from "./words.js";

const CONNECTIONS = 8;
const CONTAINERS = 24;

export class HostView {
    #model;

    /** @param {Model} model */
    constructor(model) {
        this.#model = model;
        this.sign = el("span");
        this.name = el("h2", { tabindex: -1 });
        this.state = el("p", { class: "state" });
        this.facts = el("dl");
        this.containers = el("ul", { class: "chips", "aria-label": "Containers" });
        this.vague = el("p", { class: "vague" });
        this.path = el("a", { class: "action" }, "Path from this host");
        this.table = connectionTable();
        this.element = el(
            "section",
            { class: "host", "aria-label": "Selected host", hidden: true },
            el(
                "header",
                {},
                this.sign,
                this.name,
                el("a", { class: "close", href: "#host=", "aria-label": "Close" }, "×"),
            ),
            this.state,
            this.facts,
            this.containers,
            this.table.element,
            this.vague,
            el("p", {}, this.path),
        );
    }

    /** @param {Place} place */
    show(place) {
        const host = this.#model.host(place.host);
        this.element.hidden = !place.host;
        if (!host) {
            write(this.name, place.host);
            write(
                this.state,
                place.host
                    ? "No host has this name. It may have left the mesh or been renamed."
                    : "",
            );
            for (const part of [
                this.facts,
                this.containers,
                this.table.element,
                this.vague,
                this.path,
            ]) {
                part.hidden = true;
            }
            this.sign.replaceChildren();
            return;
        }
        const health = this.#model.health().get(host);
        const now = this.#model.now();
        write(this.name, host.label);
        if (this.sign.dataset.level !== health.level) {
            this.sign.dataset.level = health.level;
            this.sign.replaceChildren(sign(health.level));
        }
        write(this.state, told(health, now) || this.#calm(host));
        this.#showFacts(host, now);
        this.#showContainers(host);
        const relations = relationsOf(this.#model, host);
        this.table.element.hidden = !relations.length || Boolean(host.gone);
        this.table.show(relations);
        const isVague =
            host.weaved && !host.gone && this.#model.told(host)?.partial && relations.length > 1;
        this.vague.hidden = !isVague;
        write(this.vague, `For measurements, open the page on ${host.short}.`);
        this.path.hidden = false;
        set(this.path, "href", `#view=path&from=${encodeURIComponent(host.key)}`);
    }

    /**
     * @param {boolean} isFocused whether to move the keyboard focus here
     * @param {boolean} isBelow whether it may need scrolling into view
     */
    reveal(isFocused, isBelow) {
        if (isFocused) {
            this.name.focus({ preventScroll: true });
        }
        if (isBelow) {
            this.element.scrollIntoView({ block: "start" });
        }
    }

    /** @param {Host} host */
    #calm(host) {
        const { wanted, connected } = this.#model.connections(host);
        if (!wanted) {
            return "No peers.";
        }
        return wanted === connected
            ? `Connected with ${wanted === 1 ? "the other host" : `all ${number(wanted)} others`}.`
            : `Connected with ${number(connected)} of ${number(wanted)} others.`;
    }

    /** @param {Host} host @param {number} now */
    #showFacts(host, now) {
        const self = this.#model.self();
        const own = this.#model.containers().filter((one) => one.isHost && one.host === host);
        const facts = /** @type {[string, string][]} */ ([
            ["Peer name", host.peer],
            [
                "Seen",
                host.since && !host.gone
                    ? `for ${lasting(now - host.since)}, since ${clock(host.since, now)}`
                    : "",
            ],
            [
                "Addresses",
                host.addresses ? `${host.addresses} % of ${self.range ?? "the range"}` : "",
            ],
            ["Exposed on the host", own.flatMap((one) => one.addresses).join(", ")],
            ["Software", programOf(host, self, now)],
            ["Bridge", host.isSelf ? (self.bridge ?? "") : ""],
        ]).filter(([, text]) => text);
        this.facts.hidden = false;
        keep(
            this.facts,
            facts,
            ([name]) => name,
            ([name]) => el("div", {}, el("dt", {}, name), el("dd")),
            (row, [, text]) => write(/** @type {Node} */ (row.lastChild), text),
        );
    }

    /** @param {Host} host */
    #showContainers(host) {
        const all = this.#model.at().get(host.peer) ?? [];
        /** @type {{key: string, label: string, text: string}[]} */
        const shown = all
            .slice(0, CONTAINERS)
            .map((one) => ({ ...one, text: one.addresses[0] ?? "" }));
        if (all.length > shown.length) {
            const rest = all.length - shown.length;
            shown.push({ key: "more", text: "", label: `and ${count(rest, "other")}` });
        }
        this.containers.hidden = !all.length;
        const make = () =>
            el("li", {}, el("b"), " ", el("small"), unreachableMark(this.#model, host));
        keep(
            this.containers,
            shown,
            (one) => `${one.key} ${this.#model.isUnreachable(host)}`,
            make,
            (item, one) => {
                write(item.children[0], one.label);
                write(item.children[1], one.text);
            },
        );
    }
}

/** @param {Host} host @param {Partial<Wire.Self>} self @param {number} now */
function programOf(host, { version, since = 0 }, now) {
    if (host.isSelf) {
        return `weaved ${version}, for ${lasting(now - since)}`;
    }
    return host.weaved ? "weaved" : "Weave Net, which reports few connection details";
}

function connectionTable() {
    /** @type {(place: number) => (one: Relation) => number} */
    const at = (place) => (one) => one.numbers?.[place] ?? -1;
    /** @type {Column<Relation>[]} */
    const columns = [
        {
            title: "Connected with",
            name: "name",
            fill: (one) => [
                one.rank ? sign(one.level, "") : null,
                hostLink(one.host),
                one.state ? el("small", {}, one.word) : null,
                one.why ? el("small", { class: "reason" }, one.why) : null,
            ],
        },
        {
            title: "Round trip",
            name: "number",
            by: at(0),
            fill: ({ numbers }) => (numbers ? roundTrip(numbers[0]) : "–"),
        },
        {
            title: "In",
            name: "number",
            hint: "Received",
            by: at(1),
            fill: ({ numbers }) => rate(numbers?.[1]),
        },
        {
            title: "Out",
            name: "number",
            hint: "Sent",
            by: at(2),
            fill: ({ numbers }) => rate(numbers?.[2]),
        },
        {
            title: "Loss",
            name: "number spare",
            by: at(3),
            fill: ({ numbers }) => loss(numbers?.[3] ?? -1),
        },
    ];
    /** @param {Relation} one */
    const signOf = (one) => [one.host.label, one.rank, one.word, one.why, one.numbers].join("\n");
    return new Table(
        "Connections",
        columns,
        { keyOf: (one) => one.host.peer, signOf },
        CONNECTIONS,
    );
}
