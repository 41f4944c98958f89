// Repeats a request for as long as its view is shown.

/** The daemon waits up to 5 s for a silent host. */
const TIMEOUT = 20_000;

/**
 * Sends a GET request. Without a response the status is 0.
 *
 * @param {string} path
 * @param {string[][] | Record<string, string>} query
 * @return {Promise<Reply>}
 */
export async function get(path, query) {
    try {
        const signal = AbortSignal.timeout(TIMEOUT);
        const url = `${path}?${new URLSearchParams(query)}`;
        const response = await fetch(url, { signal, cache: "no-store" });
        return { ok: response.ok, status: response.status, text: await response.text() };
    } catch {
        return { ok: false, status: 0, text: "No response from the daemon." };
    }
}

/**
 * Has at most one request under way. Only `poll` starts one, and views call it only when they are
 * drawn, so a hidden view or tab sends nothing.
 *
 * @template T
 */
export class Poller {
    /** While the page is paused, only a changed request is sent. */
    static isPaused = false;

    #interval;
    #render;
    #isBusy = false;
    #isDue = false;
    #timer = 0;
    /** @type {{key: string, value: T} | undefined} */
    #latest;

    /**
     * @param {number} interval in ms, from a response to the next request
     * @param {() => void} render
     */
    constructor(interval, render) {
        this.#interval = interval;
        this.#render = render;
    }

    /**
     * Returns the latest result for this key, if any, and reloads it when that is due.
     *
     * @param {string} key identifies the request
     * @param {() => Promise<T>} load must not fail
     */
    poll(key, load) {
        const isNew = key !== this.#latest?.key;
        if (!this.#isBusy && !document.hidden && (isNew || (this.#isDue && !Poller.isPaused))) {
            this.#run(key, load);
        }
        return isNew ? undefined : this.#latest?.value;
    }

    /** @param {string} key @param {() => Promise<T>} load */
    async #run(key, load) {
        clearTimeout(this.#timer);
        this.#isBusy = true;
        this.#latest = { key, value: await load() };
        this.#isBusy = this.#isDue = false;
        this.#timer = setTimeout(() => {
            this.#isDue = true;
            this.#render();
        }, this.#interval);
        this.#render();
    }
}
