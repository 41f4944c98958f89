// The event stream from the daemon. Browsers allow few connections per host, so a hidden tab closes
// its stream.

const RETRY_MIN = 1_000;
const RETRY_MAX = 10_000;
/** A dead connection is as silent as an idle mesh, so silence has a timeout. */
const SILENCE = 20_000;
const ANSWER = 5_000;
/** Debounces the selection, so that stepping through a list does not query every host. */
const SETTLED = 250;

export class Stream {
    #take;
    #tell;
    /** @type {EventSource | null} */
    #source = null;
    /** The connections that `#source` is about to replace. @type {EventSource[]} */
    #replaced = [];
    #looked = "";
    #retry = RETRY_MIN;
    #timer = 0;
    #heard = 0;
    #paused = false;
    #lost = 0;

    /**
     * @param {(...event: Wire.Event) => void} take receives each event's name and data
     * @param {(connection: Connection) => void} tell receives each change of the connection state
     */
    constructor(take, tell) {
        this.#take = take;
        this.#tell = tell;
        document.addEventListener("visibilitychange", () => this.#adapt());
        setInterval(() => this.#probe(), SILENCE / 2);
        this.#adapt();
    }

    /**
     * Selects the hosts whose measurements are wanted: peer names, or "all".
     *
     * @param {string[]} peers
     */
    look(peers) {
        const looked = peers.map((peer) => `look=${encodeURIComponent(peer)}`).join("&");
        if (looked !== this.#looked) {
            this.#looked = looked;
            this.#later(SETTLED);
        }
    }

    /** @param {boolean} paused */
    pause(paused) {
        this.#paused = paused;
        this.#tell({ state: paused ? "paused" : "connecting", since: Date.now() });
        this.#adapt();
    }

    #adapt() {
        clearTimeout(this.#timer);
        if (document.hidden || this.#paused) {
            this.#close();
        } else if (!this.#source) {
            this.#open();
        }
    }

    /** @param {number} delay */
    #later(delay) {
        clearTimeout(this.#timer);
        if (!document.hidden && !this.#paused) {
            this.#timer = setTimeout(() => this.#open(), delay);
        }
    }

    /** The old connection stays open until the new one delivers events. */
    #open() {
        const source = new EventSource(`/page/events${this.#looked ? `?${this.#looked}` : ""}`);
        if (this.#source) {
            this.#replaced.push(this.#source);
        }
        this.#source = source;
        source.addEventListener("state", (event) => {
            if (source === this.#source) {
                this.#closeReplaced();
            }
            this.#hear("state", event);
        });
        source.addEventListener("change", (event) => this.#hear("change", event));
        source.addEventListener("error", () => {
            source.close();
            if (source === this.#source) {
                this.#fail();
            }
        });
    }

    #closeReplaced() {
        this.#replaced.splice(0).forEach((source) => source.close());
    }

    #close() {
        this.#closeReplaced();
        this.#source?.close();
        this.#source = null;
    }

    /** @param {Wire.Event[0]} name @param {MessageEvent<string>} event */
    #hear(name, event) {
        this.#heard = Date.now();
        this.#retry = RETRY_MIN;
        this.#lost = 0;
        this.#take(name, JSON.parse(event.data));
        this.#tell({ state: "live" });
    }

    async #fail() {
        this.#close();
        this.#lost ||= Date.now();
        this.#tell({ state: "lost", since: this.#lost, why: "" });
        this.#later(this.#retry);
        this.#retry = Math.min(2 * this.#retry, RETRY_MAX);
        const why = await refusal();
        if (why && this.#lost) {
            this.#tell({ state: "lost", since: this.#lost, why });
        }
    }

    async #probe() {
        if (this.#source && Date.now() - this.#heard > SILENCE && !(await answers())) {
            this.#fail();
        }
    }
}

async function answers() {
    try {
        const signal = AbortSignal.timeout(ANSWER);
        await fetch("/page/icon.svg", { method: "HEAD", cache: "no-store", signal });
        return true;
    } catch {
        return false;
    }
}

/** Fetches the daemon's error message, which EventSource does not expose. */
async function refusal() {
    const leave = new AbortController();
    try {
        const answer = await fetch("/page/events", { signal: leave.signal });
        return answer.ok ? "" : (await answer.text()).trim();
    } catch {
        return "";
    } finally {
        leave.abort();
    }
}
