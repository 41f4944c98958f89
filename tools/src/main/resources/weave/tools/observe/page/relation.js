// Describes the connection from one host to another. Pure functions.

import { deviates, LINKS, OK, pair, why } from "./mesh.js";
import { loss, rate, roundTrip } from "./words.js";

/**
 * A host's connections to all others, most severe first.
 *
 * @param {Model} model
 * @param {Host} host
 */
export function relationsOf(model, host) {
    const mesh = model.mesh();
    const from = mesh.places.get(host.id);
    const rates = model.rates(host) ?? {};
    return mesh.hosts
        .map((other, to) =>
            relation(mesh, from, to, rates[other.id] ?? turned(model.rates(other)?.[host.id])),
        )
        .filter((one) => one.host !== host)
        .sort((one, other) => other.rank - one.rank || traffic(other) - traffic(one));
}

/**
 * @param {Mesh} mesh
 * @param {number} from
 * @param {number} to
 * @param {Wire.Numbers | undefined} numbers round-trip time, received, sent, lost
 * @return {Relation}
 */
export function relation(mesh, from, to, numbers) {
    const state = pair(mesh, from, to);
    const { word, level } = LINKS[state];
    const isOdd = deviates(mesh, state);
    return {
        host: mesh.hosts[to],
        state,
        rank: isOdd ? state : OK,
        level: isOdd ? level : "none",
        word,
        why: state > OK ? why(mesh, from, to) : "",
        numbers,
    };
}

/**
 * Swaps received and sent, for measurements taken at the other end.
 *
 * @param {Wire.Numbers | undefined} numbers
 * @return {Wire.Numbers | undefined}
 */
function turned(numbers) {
    return numbers && [numbers[0], numbers[2], numbers[1], numbers[3]];
}

/**
 * Bytes per second in both directions; 0 if neither host reports any.
 *
 * @param {Model} model
 * @param {Host} one
 * @param {Host} other
 */
export function trafficBetween(model, one, other) {
    const numbers = model.rates(one)?.[other.id] ?? model.rates(other)?.[one.id];
    return numbers ? numbers[1] + numbers[2] : 0;
}

/** @param {Relation} relation */
function traffic({ numbers }) {
    return numbers ? numbers[1] + numbers[2] : -1;
}

/** "0.4 ms, 12 MB/s"; empty if nothing is known. @param {Wire.Numbers | undefined} numbers */
export function brief(numbers) {
    if (!numbers) {
        return "";
    }
    const [micros, received, sent, lost] = numbers;
    const parts = [micros ? roundTrip(micros) : "", received + sent ? rate(received + sent) : ""];
    return [...parts, lost > 0 ? `${loss(lost)} lost` : ""].filter(Boolean).join(", ");
}
