// The status summary: what is wrong, where, since when, and the remedy.

import { el, keep, linked, set, sign, write } from "./dom.js";
import { verdict } from "./findings.js";
import { clock, count, lasting } from "./words.js";

/** The findings shown initially; the rest can be expanded. */
const SHOWN = 4;

export class SummaryView {
    #model;
    #isOpen = false;

    /** @param {Model} model @param {() => void} render */
    constructor(model, render) {
        this.#model = model;
        this.sign = el("span");
        this.text = el("h1", {}, "Loading …");
        this.rest = el("p");
        this.findings = el("ul", { class: "findings" });
        this.more = el("button", { type: "button", class: "more", hidden: true });
        this.more.addEventListener("click", () => {
            this.#isOpen = !this.#isOpen;
            render();
        });
        this.element = el(
            "section",
            { class: "top", "aria-label": "State" },
            el("div", { class: "verdict" }, this.sign, el("div", {}, this.text, this.rest)),
            this.findings,
            this.more,
        );
    }

    show() {
        const now = this.#model.now();
        const { level, text, more } = verdict(this.#model, now);
        set(this.element, "data-level", level);
        if (this.sign.dataset.level !== level) {
            this.sign.dataset.level = level;
            this.sign.replaceChildren(sign(level));
        }
        write(this.text, text);
        write(this.rest, more);
        const all = this.#model.findings();
        // Default settings have several advisories, which would push the views off the screen.
        const wanted = Math.min(SHOWN, all.filter((one) => !one.advisory).length + 1);
        const first = all.length <= wanted + 1 ? all : all.slice(0, wanted);
        const shown = this.#isOpen ? all : first;
        keep(
            this.findings,
            shown,
            (one) => one.key,
            () => el("li"),
            (item, one) => fill(item, one, now),
        );
        this.findings.hidden = !all.length;
        this.more.hidden = first === all;
        set(this.more, "aria-expanded", String(this.#isOpen));
        write(
            this.more,
            this.#isOpen ? "Show fewer" : `Show ${count(all.length - wanted, "more finding")}`,
        );
    }
}

/** @param {FindingElement} item @param {FindingGroup} group @param {number} now */
function fill(item, group, now) {
    const { reason, level, subject, text, advice, since, hosts, items, advisory } = group;
    const when = `since ${clock(since, now)}, ${lasting(now - since)}`;
    const sample = [reason, level, subject, text, advice, hosts.map((host) => host.key)].join("\n");
    if (item.sign === sample) {
        write(/** @type {HTMLTimeElement} */ (item.when), when);
        return;
    }
    item.sign = sample;
    const named = linked(text, hosts);
    item.when = el("time", { datetime: new Date(since).toISOString() }, when);
    set(item, "class", advisory ? "advisory" : level);
    item.replaceChildren(
        sign(level),
        el(
            "div",
            {},
            el("p", {}, el("b", {}, subject), " ", named.text, reason ? ` [${reason}]` : ""),
            advice ? el("p", { class: "advice" }, advice) : "",
            items.length > 1
                ? el(
                      "details",
                      {},
                      el("summary", {}, `All ${items.length}`),
                      el(
                          "ul",
                          {},
                          items.map((one) => el("li", {}, one.text)),
                      ),
                  )
                : "",
        ),
        el("p", { class: "where" }, named.others, item.when),
    );
}
