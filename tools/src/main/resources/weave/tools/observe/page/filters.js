// The controls of the service map: namespace, workload, period and zoom.

import { go } from "./address.js";
import { el, keep } from "./dom.js";
import { unescaped } from "./flows.js";

/** By length in seconds. */
const PERIODS = new Map([
    ["60", "Last minute"],
    ["300", "Last 5 minutes"],
    ["900", "Last 15 minutes"],
    ["3600", "Last hour"],
]);

const ZOOMS = new Map([
    ["", "Automatic"],
    ["fit", "Fit width"],
    ["full", "100 %"],
]);

/** The selected period in seconds. @param {Place} place */
export const periodOf = ({ since }) => (PERIODS.has(since) ? since : "300");

export class Filters {
    constructor() {
        this.namespace = menu("namespace", { workload: "", select: "" });
        this.workload = menu("workload", { select: "" });
        this.since = menu("since", {});
        this.zoom = menu("zoom", {});
        this.element = el(
            "div",
            { class: "filters" },
            el("label", {}, "Namespace or project ", this.namespace),
            el("label", {}, "Workload ", this.workload),
            el("label", {}, "Period ", this.since),
            el("label", {}, "Zoom ", this.zoom),
        );
    }

    /** @param {Place} place @param {Workload[]} workloads */
    show(place, workloads) {
        const groups = new Map([["", "All"]]);
        const names = new Map(groups);
        for (const { key, end } of workloads) {
            groups.set(end.group, end.group || "All");
            if (!place.namespace || end.group === place.namespace) {
                names.set(key, end.workloadName);
            }
        }
        fill(this.namespace, groups, place.namespace);
        fill(this.workload, names, place.workload);
        fill(this.since, PERIODS, periodOf(place));
        fill(this.zoom, ZOOMS, place.zoom);
    }
}

/** @param {keyof Place} name @param {Partial<Place>} reset the fields that a choice clears */
function menu(name, reset) {
    const select = el("select", { name });
    select.addEventListener("change", () => go({ ...reset, [name]: select.value }));
    return select;
}

/** @param {HTMLSelectElement} select @param {Map<string, string>} options @param {string} chosen */
function fill(select, options, chosen) {
    const unlisted = options.has(chosen) ? [] : [[chosen, unescaped(chosen).replace(/^\w+:/, "")]];
    keep(select, [...options, ...unlisted], String, ([value, text]) =>
        el("option", { value }, text),
    );
    if (select.value !== chosen) {
        select.value = chosen;
    }
}
