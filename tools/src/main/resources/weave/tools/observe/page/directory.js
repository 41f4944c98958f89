// Lists the workloads that the service map does not draw, by namespace or Compose project.

import { href } from "./address.js";
import { el, keep, set, sign, write } from "./dom.js";
import { count } from "./words.js";

export class Directory {
    constructor() {
        this.title = el("h2");
        this.groups = el("dl");
        this.element = el("section", { class: "directory" }, this.title, this.groups);
    }

    /** @param {Workload[]} workloads @param {GraphContext} context */
    show(workloads, { isUnreachable }) {
        this.element.hidden = !workloads.length;
        write(this.title, `${count(workloads.length, "workload")} not drawn`);
        /** @param {Workload} workload */
        const stateOf = ({ containers, isDenied, hasFlows }) => {
            const traffic = isDenied ? "denied" : hasFlows ? "" : "idle";
            return containers.some(isUnreachable) ? "unreachable" : traffic;
        };
        keep(
            this.groups,
            [...Map.groupBy(workloads, ({ end }) => end.group)],
            ([group]) => group,
            ([group]) => el("div", {}, el("dt", {}, group || "(no group)"), el("dd")),
            (row, [, members]) =>
                keep(
                    /** @type {Element} */ (row.lastChild),
                    members,
                    (one) => `${one.key} ${stateOf(one)}`,
                    (one) => entry(one, stateOf(one)),
                    (link, { end }) => set(link, "title", end.workloadName),
                ),
        );
    }
}

/** @param {Workload} workload @param {string} state */
function entry({ key, end }, state) {
    return el(
        "a",
        { href: href({ workload: key, select: key, namespace: "" }) },
        state && state !== "idle" ? sign(state === "denied" ? "fail" : "gone", "") : null,
        el("span", {}, end.workload),
        state ? el("small", {}, state) : null,
    );
}
