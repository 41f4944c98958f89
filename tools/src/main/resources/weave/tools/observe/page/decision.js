// Shows a decision of network policy with its reasons.

import { el, keep, set, sign, write } from "./dom.js";

export class DecisionView {
    constructor() {
        this.summary = el("div", { role: "status" });
        this.text = el("pre");
        this.element = el("div", { class: "decision", hidden: true }, this.summary, this.text);
    }

    /** @param {Decision | undefined} decision */
    show(decision) {
        this.element.hidden = !decision;
        this.text.hidden = !decision?.text;
        set(this.element, "data-level", decision?.level);
        write(this.text, decision?.text ?? "");
        keep(
            this.summary,
            decision ? [decision] : [],
            ({ summary }) => summary,
            ({ level, summary }) => el("p", {}, sign(level, ""), " ", el("b", {}, summary)),
        );
    }
}
