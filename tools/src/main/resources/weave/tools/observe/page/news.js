// The event log of the last hour.

import { el, keep, linked, sign, write } from "./dom.js";
import { clock, lasting } from "./words.js";

export class EventLogView {
    #model;

    /** @param {Model} model */
    constructor(model, name = "") {
        this.#model = model;
        this.nothing = el("p", { class: "empty" }, "Nothing has changed in the last hour.");
        this.items = el("ol", { class: "news" });
        this.element = el(
            "section",
            { class: name, "aria-label": "Events" },
            el("h2", {}, "Events of the last hour"),
            this.nothing,
            this.items,
        );
    }

    show() {
        const news = this.#model.news();
        const now = this.#model.now();
        this.nothing.hidden = news.length > 0;
        this.items.hidden = !news.length;
        /** @param {NewsItem} item */
        const make = ({ at, level, text, hosts }) =>
            el(
                "li",
                {},
                sign(level),
                el("time", { datetime: new Date(at).toISOString() }, clock(at, now)),
                el("span", {}, linked(text, hosts).text),
                el("small"),
            );
        keep(
            this.items,
            news,
            (one) => one.key,
            make,
            (item, { at }) =>
                write(/** @type {Node} */ (item.lastChild), `${lasting(now - at)} ago`),
        );
    }
}
