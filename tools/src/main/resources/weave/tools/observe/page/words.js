// Formats numbers, times and names for display.

const numbers = new Intl.NumberFormat("en");
const clocks = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const days = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const DAY = 86_400_000;

/** A key for natural sorting: host2 comes before host10. @param {string} name */
export function orderOf(name) {
    return name.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(12, "0"));
}

/** Compares by sort key. @param {{order: string}} one @param {{order: string}} other */
export const inOrder = (one, other) => (one.order < other.order ? -1 : 1);

/** @param {number} value */
export function number(value) {
    return value < 1000 ? String(value) : numbers.format(value);
}

/**
 * "1 host", "30 hosts".
 *
 * @param {number} many
 * @param {string} noun
 */
export function count(many, noun) {
    return `${number(many)} ${noun}${many === 1 ? "" : "s"}`;
}

/**
 * "14:03:12", preceded by the date unless it is recent.
 *
 * @param {number} at
 * @param {number} now
 */
export function clock(at, now) {
    const time = clocks.format(at);
    return now - at < DAY / 2 ? time : `${days.format(at)}, ${time}`;
}

/** Formats a duration: "40 s", "12 min", "3 h", "5 days". @param {number} ms */
export function lasting(ms) {
    const seconds = Math.max(0, Math.round(ms / 1000));
    if (seconds < 60) {
        return `${seconds} s`;
    }
    if (seconds < 5400) {
        return `${Math.round(seconds / 60)} min`;
    }
    return seconds < 2 * 86_400
        ? `${Math.round(seconds / 3600)} h`
        : `${Math.round(seconds / 86_400)} days`;
}

/**
 * Strips the domain that most names share, such as .example.com, except where the result would
 * collide with another name.
 *
 * @param {string[]} names
 */
export function withoutDomain(names) {
    const domains = Map.groupBy(names, (name) => /(?<=.)\..*$/.exec(name)?.[0] ?? "");
    const [domain] = [...domains].find(([, alike]) => 2 * alike.length > names.length) ?? [""];
    const taken = new Set(names);
    return names.map((name) => {
        const short = name.slice(0, name.length - domain.length);
        return name.endsWith(domain) && short && !taken.has(short) ? short : name;
    });
}

/**
 * Strips the DNS domain from a name: web, not web.weave.local.
 *
 * @param {string} name
 * @param {string | undefined} domain
 */
export function withoutEnd(name, domain) {
    const end = `.${domain}`;
    return name.endsWith(end) ? name.slice(0, -end.length) : name.replace(/\.$/, "");
}

/** Formats bytes per second. @param {number | undefined} bytes */
export function rate(bytes) {
    if (!bytes) {
        return "–";
    }
    return bytes < 1 ? "<1 B/s" : `${scaled(bytes, ["B", "kB", "MB", "GB"])}/s`;
}

/** Formats events per second: "3/s", "12/min", "4/h". @param {number} perSecond */
export function frequency(perSecond) {
    const [factor, unit] =
        perSecond >= 1 ? [1, "s"] : perSecond >= 1 / 60 ? [60, "min"] : [3600, "h"];
    return `${number(Math.round(perSecond * factor))}/${unit}`;
}

/** @param {number} micros */
export function roundTrip(micros) {
    return micros ? scaled(micros, ["µs", "ms", "s"]) : "–";
}

/** Formats datagram loss; a negative value means unknown. @param {number} perMille */
export function loss(perMille) {
    return perMille < 0 ? "–" : `${perMille / 10} %`;
}

/** @param {number} value @param {string[]} units */
function scaled(value, units) {
    let unit = 0;
    let rest = value;
    while (rest >= 999.5 && unit < units.length - 1) {
        rest /= 1000;
        unit++;
    }
    return `${rest < 9.95 && unit > 0 ? rest.toFixed(1) : Math.round(rest)} ${units[unit]}`;
}
