// DOM helpers. Data from other hosts is only ever inserted as text.

const SVG = "http://www.w3.org/2000/svg";

/**
 * Creates an element with attributes. Children are elements or text; null is skipped.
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
 * Sets an attribute, or removes it for null or false; skips the update if it is unchanged.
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

/** Announces text to screen readers without interrupting them. @param {string} text */
export function say(text) {
    write(/** @type {HTMLElement} */ (document.getElementById("said")), text);
}

const SIGNS = {
    fail: "Fault",
    warn: "Warning",
    note: "Note",
    ok: "OK",
    gone: "Unreachable",
    none: "",
};

/**
 * An icon whose shape shows the level without relying on colour, labelled for screen readers.
 *
 * @param {Level} level
 */
export function sign(level, spoken = SIGNS[level]) {
    const shape = svg("use", { href: `#sign-${level}` });
    const label = spoken ? { role: "img", "aria-label": spoken } : { "aria-hidden": "true" };
    return svg("svg", { class: `sign ${level}`, viewBox: "0 0 16 16", ...label }, shape);
}

/** A link to a host; address.js handles the click. @param {Host} host */
export function hostLink(host, text = host.short) {
    return el("a", { href: `#host=${encodeURIComponent(host.key)}`, title: host.label }, text);
}

/** Marks something that is on an unreachable host. @param {Model} model @param {Host} host */
export function unreachableMark(model, host) {
    return model.isUnreachable(host)
        ? el("small", { class: "unreachable" }, sign("gone", ""), " host unreachable")
        : null;
}

/** The most hosts that get links; with more, the user searches by name. */
const LINKED = 12;

/**
 * Turns each mention of these hosts in a sentence into a link, and adds links for one or two that
 * are not mentioned.
 *
 * @param {string} text
 * @param {Host[]} hosts
 * @return {{text: Child[], others: Child[]}} both to be appended
 */
export function linked(text, hosts) {
    const known = new Map(hosts.slice(0, LINKED).map((host) => [host.label, host]));
    const names = [...known.keys()].sort((one, other) => other.length - one.length);
    const any = names.map((name) => name.replace(/[^\w\s]/g, "\\$&")).join("|");
    // "host10" must not match host1.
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
 * Reconciles an element's children with a list, in order. An item keeps its element; only new items
 * get new ones.
 *
 * @template T
 * @template {Element} E
 * @param {Element & {kept?: Map<string, E>}} parent
 * @param {T[]} items
 * @param {(item: T) => string} keyOf returns an item's key
 * @param {(item: T) => E} make creates an item's element
 * @param {(element: E, item: T) => void} [change] updates an element
 */
export function keep(parent, items, keyOf, make, change = () => {}) {
    /** @type {Map<string, E>} */
    const old = parent.kept ?? new Map();
    /** @type {Map<string, E>} */
    const now = new Map();
    const keys = items.map(keyOf);
    // Removing first leaves the others in place; an element that is moved loses the focus.
    const wanted = new Set(keys);
    old.forEach((element, key) => wanted.has(key) || element.remove());
    let next = parent.firstChild;
    for (const [at, item] of items.entries()) {
        const key = keys[at];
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
    parent.kept = now;
}

/** @param {Positioned} element @param {Box} box */
export function move(element, { x, y, w, h }) {
    const place = `${x} ${y} ${w} ${h}`;
    if (element.place !== place) {
        element.place = place;
        element.style.transform = `translate(${x}px, ${y}px)`;
        element.style.width = `${w}px`;
        element.style.height = `${h}px`;
    }
}
