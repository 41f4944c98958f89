// What is looked at, in the address: #host=host3&view=map can be sent to a colleague.

/** @type {(keyof Place)[]} */
const FIELDS = ["host", "view", "list", "search", "from", "to", "colour"];

/** The address as an object of texts; what is not said is empty. */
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

/** Goes there, in a way that the browser's back button undoes. @param {Partial<Place>} part */
export function go(part) {
    const hash = written({ ...read(), ...part });
    if (hash !== (location.hash || "#")) {
        history.pushState(null, "", hash);
        dispatchEvent(new HashChangeEvent("hashchange"));
    }
}

/**
 * The same without an entry in the history: for what is still being typed.
 *
 * @param {Partial<Place>} part
 */
export function adjust(part) {
    history.replaceState(null, "", written({ ...read(), ...part }));
    dispatchEvent(new HashChangeEvent("hashchange"));
}

/**
 * Links change the part of the address that they name and leave the rest, which they could not know
 * when they were made. Opened in another tab, they lead there as well.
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
