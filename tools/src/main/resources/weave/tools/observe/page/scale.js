// The colour scales of the matrix, and the line widths of the maps.

import { el, keep } from "./dom.js";
import { deviates, GONE, LINKS, OK } from "./mesh.js";
import { loss, rate, roundTrip } from "./words.js";

const STEPS = 4;

/**
 * The state, or a measurement that has the first colour up to `low` and the last from `high`.
 *
 * @type {Record<string, Scale>}
 */
export const SCALES = {
    "": { title: "State" },
    traffic: { title: "Traffic sent", at: 2, low: 10_000, high: 100_000_000, text: rate },
    time: { title: "Round trip", at: 0, low: 500, high: 50_000, text: roundTrip },
    loss: { title: "Loss", at: 3, low: 0, high: 50, text: loss },
};

/** The width of a line in pixels: one more for each tenfold above 1 kB/s. @param {number} bytes */
export function thickness(bytes) {
    return 1.5 + Math.max(0, Math.min(5, Math.floor(Math.log10(bytes / 1000))));
}

/**
 * The colour step of a value, one of five; 0 is best.
 *
 * @param {NumberScale} scale
 * @param {number} value
 */
export function stepOf({ low, high }, value) {
    const share = Math.log((value + 1) / (low + 1)) / Math.log((high + 1) / (low + 1));
    return Math.max(0, Math.min(STEPS, Math.ceil(share * STEPS)));
}

/**
 * The upper bound of a step.
 *
 * @param {NumberScale} scale
 * @param {number} step
 */
function endOf({ low, high }, step) {
    return Math.round((low + 1) * ((high + 1) / (low + 1)) ** (step / STEPS) - 1);
}

/**
 * Fills the legend for the colours in use.
 *
 * @param {Element} list
 * @param {Scale} scale
 * @param {Mesh} mesh
 */
export function explain(list, scale, mesh) {
    /** @type {[string, string, number?][]} */
    const entries = scale.text ? numbers(scale) : states(mesh);
    keep(list, entries, String, ([name, word]) =>
        el("li", {}, el("i", { class: `swatch ${name}` }), word),
    );
}

/** @param {Mesh} mesh */
function states(mesh) {
    /** @type {[string, string, number][]} */
    const all = LINKS.map(({ name, word }, state) => [`link-${name}`, word, state]);
    return all.filter(
        ([, , state]) =>
            state === OK || (mesh.counts[state] > 0 && (state === GONE || deviates(mesh, state))),
    );
}

/** @param {NumberScale} scale @return {[string, string][]} */
function numbers(scale) {
    /** @type {[string, string][]} */
    const steps = Array.from({ length: STEPS + 1 }, (_, step) => [
        `heat-${step + 1}`,
        step === STEPS ? "more" : `up to ${scale.text(endOf(scale, step)) || "0"}`,
    ]);
    return [...steps, ["link-gone", "not known"]];
}
