// The host map: hosts as tiles, and the notable connections between them.

import { el, keep, move, set, sign, svg, write } from "./dom.js";
import { told } from "./health.js";
import { layout, nearest, STEPS } from "./layout.js";
import { drawLines, legend, linesOf } from "./lines.js";
import { OK } from "./mesh.js";
import { brief, relationsOf } from "./relation.js";
import { count, lasting } from "./words.js";

export class HostMap {
    #model;
    #width = 0;
    /** @type {Plan & {hosts?: Host[]}} */
    #plan = { kind: "grid", width: 0, height: 0, boxes: [], heads: [] };

    /** @param {Model} model @param {() => void} render */
    constructor(model, render) {
        this.#model = model;
        this.lines = svg("svg", { class: "lines", "aria-hidden": "true" });
        this.heads = el("div", { class: "heads" });
        this.tiles = el("div", { class: "tiles", role: "group" });
        this.aim = el("p", { class: "aim" });
        this.legend = el("ul", { class: "legend", "aria-label": "Lines" });
        this.field = el("div", { class: "field" }, this.lines, this.heads, this.tiles);
        this.element = el(
            "section",
            { class: "map", "aria-label": "Hosts" },
            this.aim,
            this.field,
            this.legend,
        );
        this.tiles.addEventListener("keydown", (event) => this.#walk(event));
        for (const name of ["focusin", "pointerover"]) {
            this.tiles.addEventListener(name, (event) =>
                this.#point(/** @type {Element} */ (event.target).closest("a")),
            );
        }
        new ResizeObserver(([{ contentRect }]) => {
            if (contentRect.width && contentRect.width !== this.#width) {
                this.#width = contentRect.width;
                render();
            }
        }).observe(this.field);
    }

    /**
     * @param {Place} place
     * @param {Found | null} [found] the search results, during a search
     */
    show(place, found) {
        const hosts = this.#model.hosts();
        if (!this.#width || !hosts.length) {
            return;
        }
        const chosen = this.#model.host(place.host);
        const plan = this.#planned(hosts);
        const relations = new Map(
            chosen ? relationsOf(this.#model, chosen).map((one) => [one.host, one]) : [],
        );
        this.#showTiles(hosts, plan, { chosen, relations, found });
        keep(this.heads, plan.heads, (head) => `${head.y} ${head.text}`, makeHead, move);
        const lines = linesOf(this.#model, plan, chosen);
        drawLines(this.lines, lines);
        legend(this.legend, lines);
        const all = `${count(hosts.length, "host")}; arrows move, Enter selects`;
        set(this.tiles, "aria-label", all);
        if (!this.aim.textContent) {
            write(this.aim, "Hover over a host for details.");
        }
    }

    /**
     * Recomputes the layout only when hosts are added, removed or renamed, or the window resizes.
     *
     * @param {Host[]} hosts
     */
    #planned(hosts) {
        if (this.#plan.hosts !== hosts || this.#plan.width !== this.#width) {
            this.#plan = {
                ...layout(
                    hosts.map((host) => host.short),
                    this.#width,
                ),
                hosts,
            };
            this.field.style.height = `${this.#plan.height}px`;
            set(this.field, "data-kind", this.#plan.kind);
        }
        return this.#plan;
    }

    /**
     * @param {Host[]} hosts
     * @param {Plan} plan
     * @param {{chosen?: Host, relations: Map<Host, Relation>, found?: Found | null}} marks
     */
    #showTiles(hosts, plan, { chosen, relations, found }) {
        const focused = hosts.find((host) => host.peer === this.focused);
        const stop = chosen ?? focused ?? hosts[0];
        /** @param {Host} host */
        const make = (host) => el("a", { draggable: "false", "data-peer": host.peer });
        let at = 0;
        /** @param {Tile} tile @param {Host} host */
        const change = (tile, host) => {
            const box = plan.boxes[at++];
            const view = {
                host,
                box,
                kind: plan.kind,
                health: this.#model.health().get(host),
                relation: relations.get(host),
                containers: this.#model.at().get(host.peer) ?? [],
                found: found?.get(host),
            };
            const many = view.containers.length;
            const { level, text } = view.health;
            const sign = [host.label, host.key, box.text, level, text, many, plan.kind];
            if (tile.sign !== sign.join("\n")) {
                tile.sign = sign.join("\n");
                fill(tile, view);
            }
            if (tile.low) {
                write(tile.low, lowLine(this.#model, view));
            }
            move(tile, box);
            set(tile, "tabindex", host === stop ? 0 : -1);
            set(tile, "aria-current", host === chosen ? "true" : null);
            set(tile, "class", classOf(view, (found?.size ?? Infinity) < hosts.length));
        };
        keep(this.tiles, hosts, (host) => host.peer, make, change);
    }

    /** Arrow keys move to the nearest tile in that direction. @param {KeyboardEvent} event */
    #walk(event) {
        const step = STEPS[event.key];
        const here = /** @type {Element} */ (event.target).closest("a");
        if (!step || !here) {
            return;
        }
        event.preventDefault();
        const at = [...this.tiles.children].indexOf(here);
        const next = nearest(this.#plan.boxes, at, step);
        if (next >= 0) {
            set(here, "tabindex", -1);
            set(this.tiles.children[next], "tabindex", 0);
            /** @type {Tile} */ (this.tiles.children[next]).focus();
        }
    }

    /**
     * Shows the full name and the details that do not fit on a tile.
     *
     * @param {Tile | null} tile
     */
    #point(tile) {
        const host = tile && this.#model.byPeer().get(/** @type {string} */ (tile.dataset.peer));
        if (host) {
            this.focused = host.peer;
            write(this.aim, describe(this.#model, host));
        }
    }
}

/** @param {TileView} view @param {boolean} isSearched */
function classOf({ health, relation, found }, isSearched) {
    const isOdd = relation && relation.rank > OK;
    const link = isOdd ? relation.level : relation?.state === OK ? "near" : "";
    const search = isSearched ? (found ? "found" : "aside") : "";
    return ["tile", health.level, link && `to-${link}`, search].filter(Boolean).join(" ");
}

/** @param {Tile} tile @param {TileView} view */
function fill(tile, { host, box, health, containers, kind }) {
    const isOdd = health.level !== "ok";
    const parts = [host.label, health.text || "healthy", count(containers.length, "container")];
    set(tile, "href", `#host=${encodeURIComponent(host.key)}`);
    set(tile, "aria-label", parts.join(", "));
    set(tile, "title", host.label);
    tile.low = kind === "groups" ? null : el("small");
    const children = [isOdd ? sign(health.level, "") : null, el("b", {}, box.text), tile.low];
    tile.replaceChildren(...children.filter((child) => child !== null));
}

/**
 * The line below the name, by priority: search matches, a problem, the connection to the selected
 * host, or the containers.
 *
 * @param {Model} model
 * @param {TileView} view
 */
function lowLine(model, { health, relation, containers, kind, found }) {
    if (found?.length) {
        return found.map((container) => container.label).join(", ");
    }
    if (health.text) {
        const age = health.since ? `, ${lasting(model.now() - health.since)}` : "";
        return `${health.short}${age}`;
    }
    if (relation) {
        return relation.rank > OK ? relation.word : brief(relation.numbers) || relation.word;
    }
    const names = containers.map((container) => container.label).join(", ");
    return kind === "ring" && names ? names : count(containers.length, "container");
}

/** @param {Model} model @param {Host} host */
function describe(model, host) {
    const sum = model.connections(host);
    const health = model.health().get(host);
    const containers = count(model.at().get(host.peer)?.length ?? 0, "container");
    const state = told(health, model.now()) || "healthy";
    const links = host.gone ? "" : `, connected with ${sum.connected} of ${sum.wanted}`;
    return `${host.label}: ${state}${links}, ${containers}`;
}

/** @param {Box} head */
const makeHead = ({ text }) => el("span", { title: text }, text);
