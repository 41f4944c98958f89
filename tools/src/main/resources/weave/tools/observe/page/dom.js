// Elements. What comes from other hosts gets here as text and stays text.

const SVG = "http://www.w3.org/2000/svg";

/**
 * An element with attributes; children are elements or text, and what is null is left out.
 *
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} name
 * @param {Attributes} [attributes]
 * @param {...Content} children
 */
export function el(name, attributes = {}, ...children) {
    return filled(document.createElement(name), attributes, children);
}

/**
 * @template {keyof SVGElementTagNameMap} K
 * @param {K} name
 * @param {Attributes} [attributes]
 * @param {...Content} children
 */
export function svg(name, attributes = {}, ...children) {
    return filled(document.createElementNS(SVG, name), attributes, children);
}

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 * @param {Content[]} children
 */
function filled(element, attributes, children) {
    for (const name in attributes) {
        set(element, name, attributes[name]);
    }
    element.append(...children.flat().filter((child) => child != null));
    return element;
}

/**
 * Sets or, with null or false, removes an attribute; does nothing if it is so already.
 *
 * @param {Element} element
 * @param {string} name
 * @param {Attributes[string]} value
 */
export function set(element, name, value) {
    if (value == null || value === false) {
        if (element.hasAttribute(name)) {
            element.removeAttribute(name);
        }
        return;
    }
    const text = value === true ? "" : String(value);
    if (element.getAttribute(name) !== text) {
        element.setAttribute(name, text);
    }
}

/** @param {Node} element @param {string} text */
export function write(element, text) {
    if (element.textContent !== text) {
        element.textContent = text;
    }
}

/** Has screen readers say it when they have a moment. @param {string} text */
export function say(text) {
    write(/** @type {HTMLElement} */ (document.getElementById("said")), text);
}

const SIGNS = {
    fail: "Fault",
    warn: "Warning",
    note: "Note",
    ok: "In order",
    gone: "Gone",
    none: "",
};

/**
 * A shape for each level, so that colour is not needed; readers hear the word.
 *
 * @param {Level} level
 */
export function sign(level, spoken = SIGNS[level]) {
    const shape = svg("use", { href: `#sign-${level}` });
    const label = spoken ? { role: "img", "aria-label": spoken } : { "aria-hidden": "true" };
    return svg("svg", { class: `sign ${level}`, viewBox: "0 0 16 16", ...label }, shape);
}

/** A link to a host; see address.js for what a click does. @param {Host} host */
export function hostLink(host, text = host.short) {
    return el("a", { href: `#host=${encodeURIComponent(host.key)}`, title: host.label }, text);
}

/** More hosts than that are found by their names. */
const LINKED = 12;

/**
 * A sentence with a link wherever one of these hosts is named, and links to one or two that are not.
 *
 * @param {string} text
 * @param {Host[]} hosts
 * @return {{text: Child[], others: Child[]}} both to be appended
 */
export function linked(text, hosts) {
    const known = new Map(hosts.slice(0, LINKED).map((host) => [host.label, host]));
    const names = [...known.keys()].sort((one, other) => other.length - one.length);
    const any = names.map((name) => name.replace(/[^\w\s]/g, "\\$&")).join("|");
    // host1 is not named by host10.
    const parts = any ? text.split(new RegExp(`(?<![\\w-])(${any})(?![\\w-])`)) : [text];
    /** @type {Set<Host | null | undefined>} */
    const said = new Set();
    const children = parts.map((part, at) => {
        const host = at % 2 ? known.get(part) : null;
        said.add(host);
        return host ? hostLink(host, part) : part;
    });
    const others = hosts.length > 2 ? [] : hosts.filter((host) => !said.has(host));
    return { text: children, others: others.map((host) => hostLink(host)) };
}

/**
 * Makes the children of an element those of a list, in its order: elements stay with their item,
 * and only what is new is made.
 *
 * @template T
 * @template {Element} E
 * @param {Element & {kept?: Map<string, E>}} parent
 * @param {T[]} items
 * @param {(item: T) => string} keyOf an item's name
 * @param {(item: T) => E} make makes an element from an item
 * @param {(element: E, item: T) => void} [change] brings an element up to date
 */
export function keep(parent, items, keyOf, make, change = () => {}) {
    /** @type {Map<string, E>} */
    const old = parent.kept ?? new Map();
    /** @type {Map<string, E>} */
    const now = new Map();
    let next = parent.firstChild;
    for (const item of items) {
        const key = keyOf(item);
        let element = old.get(key);
        old.delete(key);
        if (!element) {
            element = make(item);
        }
        now.set(key, element);
        change(element, item);
        if (element === next) {
            next = next.nextSibling;
        } else {
            parent.insertBefore(element, next);
        }
    }
    old.forEach((element) => element.remove());
    parent.kept = now;
}
