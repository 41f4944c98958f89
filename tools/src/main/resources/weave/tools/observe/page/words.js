// Numbers, times and names as people read them.

const numbers = new Intl.NumberFormat("en");
const clocks = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const days = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const DAY = 86_400_000;

/** Texts in whose order names are sorted: host2 comes before host10. @param {string} name */
export function orderOf(name) {
    return name.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(12, "0"));
}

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
 * "14:03:12"; with the day if that was not lately.
 *
 * @param {number} at
 * @param {number} now
 */
export function clock(at, now) {
    const time = clocks.format(at);
    return now - at < DAY / 2 ? time : `${days.format(at)}, ${time}`;
}

/** How long something lasts: "40 s", "12 min", "3 h", "5 days". @param {number} ms */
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
 * Names without the end that most have in common, like .example.com, as it tells nobody apart; in
 * full where another one would be the same then.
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
 * A DNS name without the domain that all have: web, not web.weave.local.
 *
 * @param {string} name
 * @param {string | undefined} domain
 */
export function withoutEnd(name, domain) {
    const end = `.${domain}`;
    return name.endsWith(end) ? name.slice(0, -end.length) : name.replace(/\.$/, "");
}

/** Bytes a second. @param {number | undefined} bytes */
export function rate(bytes) {
    return bytes ? `${scaled(bytes, ["B", "kB", "MB", "GB"])}/s` : "–";
}

/** @param {number} micros */
export function roundTrip(micros) {
    return micros ? scaled(micros, ["µs", "ms", "s"]) : "–";
}

/** Lost datagrams; below 0 nobody knows. @param {number} perMille */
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
