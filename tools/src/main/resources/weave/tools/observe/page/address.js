// Keeps the selection in the URL fragment, so a link like #host=host3&view=map can be shared.

/** @type {(keyof Place)[]} */
const FIELDS = [
    "host",
    "view",
    "list",
    "search",
    "from",
    "to",
    "port",
    "colour",
    "since",
    "namespace",
    "workload",
    "expand",
    "select",
    "zoom",
];

/** Parses the fragment; absent fields are empty strings. */
export function read(hash = location.hash) {
    const given = new URLSearchParams(hash.slice(1));
    return /** @type {Place} */ (
        Object.fromEntries(FIELDS.map((field) => [field, given.get(field) ?? ""]))
    );
}

/** @param {Place} place */
function written(place) {
    const given = new URLSearchParams();
    for (const field of FIELDS) {
        if (place[field]) {
            given.set(field, place[field]);
        }
    }
    return `#${given}`;
}

/** The target of a link that changes these fields. @param {Partial<Place>} part */
export function href(part) {
    return `#${new URLSearchParams(part)}`;
}

/** Navigates and adds a history entry for the back button. @param {Partial<Place>} part */
export function go(part) {
    const hash = written({ ...read(), ...part });
    if (hash !== (location.hash || "#")) {
        history.pushState(null, "", hash);
        dispatchEvent(new HashChangeEvent("hashchange"));
    }
}

/**
 * Navigates without a history entry, for input that is still being typed.
 *
 * @param {Partial<Place>} part
 */
export function adjust(part) {
    history.replaceState(null, "", written({ ...read(), ...part }));
    dispatchEvent(new HashChangeEvent("hashchange"));
}

/**
 * Makes each link change only the fields that it names, since the others were unknown when it was
 * created. This also applies when it is opened in another tab.
 */
export function followLinks() {
    document.addEventListener("click", (event) => {
        const link = /** @type {Element} */ (event.target).closest?.("a[href^='#']");
        const isPlain = !event.ctrlKey && !event.metaKey && !event.shiftKey && event.button === 0;
        if (link && isPlain) {
            event.preventDefault();
            const href = /** @type {string} */ (link.getAttribute("href"));
            go(Object.fromEntries(new URLSearchParams(href.slice(1))));
        }
    });
}
