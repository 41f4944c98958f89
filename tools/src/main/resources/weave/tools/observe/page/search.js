// Searches hosts and containers by any of their names and addresses. Pure functions.

/** @type {WeakMap<object, string>} */
const texts = new WeakMap();

/**
 * An item's searchable text in lower case, cached per item.
 *
 * @template {object} T
 * @param {T} item
 * @param {(item: T) => string[]} parts
 */
function textOf(item, parts) {
    if (!texts.has(item)) {
        texts.set(item, parts(item).join("\n").toLowerCase());
    }
    return /** @type {string} */ (texts.get(item));
}

/** @param {Host} host */
const hostParts = (host) => [host.name ?? "", host.peer];
/** @param {Container} one */
const containerParts = (one) => [
    one.label,
    one.namespace,
    ...one.addresses,
    ...one.names,
    one.host.label,
    one.host.peer,
];

/** @param {Host[]} hosts @param {string} search */
export function findHosts(hosts, search) {
    return find(hosts, search, hostParts);
}

/** @param {Container[]} containers @param {string} search */
export function findContainers(containers, search) {
    return find(containers, search, containerParts);
}

/**
 * The items that contain every word, exact matches first: 10.32.0.1 before 10.32.0.10.
 *
 * @template {object} T
 * @param {T[]} items
 * @param {string} search
 * @param {(item: T) => string[]} parts
 */
function find(items, search, parts) {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    if (!words.length) {
        return items;
    }
    const found = items.filter((item) => {
        const text = textOf(item, parts);
        return words.every((word) => text.includes(word));
    });
    /** @param {T} item */
    const isExact = (item) => {
        const lines = textOf(item, parts).split("\n");
        return words.some((word) => lines.includes(word));
    };
    const exact = new Set(found.length < items.length ? found.filter(isExact) : []);
    return exact.size ? [...exact, ...found.filter((item) => !exact.has(item))] : found;
}

/**
 * The hosts and containers that match exactly, or by the first label of a DNS name.
 *
 * @param {Model} model
 * @param {string} text
 * @return {{host: Host, container: Container | null}[]}
 */
export function called(model, text) {
    const wanted = text.trim().toLowerCase();
    /** @param {string} name */
    const isName = (name) => {
        const dns = name.toLowerCase();
        return dns === wanted || dns === `${wanted}.` || dns.split(".")[0] === wanted;
    };
    const hosts = model
        .hosts()
        .filter((host) =>
            [host.name, host.label, host.peer].some((name) => name?.toLowerCase() === wanted),
        );
    const containers = model
        .containers()
        .filter(
            (one) =>
                one.label.toLowerCase() === wanted ||
                one.addresses.includes(wanted) ||
                one.names.some(isName),
        );
    return hosts.length
        ? hosts.map((host) => ({ host, container: null }))
        : containers.map((container) => ({ host: container.host, container }));
}
