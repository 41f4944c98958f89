// The state received from the daemon: a flat map, partitioned by the first segment of its keys.

export class Store {
    /**
     * Maps a kind, such as "host", to its values by the rest of the key.
     *
     * @type {Map<string, Map<string, unknown>>}
     */
    #kinds = new Map();
    /** @type {Map<string, number>} */
    #versions = new Map();
    /** The daemon's clock minus ours. */
    #ahead = 0;
    /** The time of the last event, by the daemon's clock; 0 before the first. */
    heard = 0;

    /** The daemon's time, in ms since the epoch. */
    now() {
        return Date.now() + this.#ahead;
    }

    /**
     * Replaces the whole state; keys that are absent from it are deleted.
     *
     * @param {Wire.State} state
     */
    replace({ at, set }) {
        const old = this.#kinds;
        this.#kinds = new Map();
        for (const key in set) {
            const [kind, name] = split(key);
            this.#of(kind).set(name, set[key]);
        }
        for (const kind of new Set([...old.keys(), ...this.#kinds.keys()])) {
            this.#keepUnchanged(kind, old.get(kind) ?? new Map(), this.#of(kind));
        }
        this.#hear(at);
    }

    /** Applies set and deleted keys. @param {Wire.Change} change */
    change({ at, set = {}, del = [] }) {
        for (const key of del) {
            const [kind, name] = split(key);
            this.#of(kind).delete(name);
            this.#touch(kind);
        }
        for (const key in set) {
            const [kind, name] = split(key);
            this.#of(kind).set(name, set[key]);
            this.#touch(kind);
        }
        this.#hear(at);
    }

    /**
     * All values of a kind, by name.
     *
     * @template {keyof Wire.Kinds} K
     * @param {K} kind
     */
    all(kind) {
        return /** @type {Map<string, Wire.Kinds[K]>} */ (this.#kinds.get(kind) ?? new Map());
    }

    /**
     * @template {keyof Wire.Kinds} K
     * @param {K} kind
     */
    one(kind) {
        return this.all(kind).get("");
    }

    /**
     * Memoises `compute` until a value of one of these kinds changes.
     *
     * @template T
     * @param {(keyof Wire.Kinds)[]} kinds
     * @param {() => T} compute
     */
    derive(kinds, compute) {
        let seen = -1;
        /** @type {T} */
        let result;
        return () => {
            let version = 0;
            for (const kind of kinds) {
                version += this.#versions.get(kind) ?? 0;
            }
            if (version !== seen) {
                result = compute();
                seen = version;
            }
            return result;
        };
    }

    /**
     * Keeps the identity of unchanged values, so that a reconnect causes no redrawing.
     *
     * @param {string} kind
     * @param {Map<string, unknown>} old
     * @param {Map<string, unknown>} now
     */
    #keepUnchanged(kind, old, now) {
        let same = old.size === now.size;
        for (const [name, value] of now) {
            const before = old.get(name);
            if (before !== undefined && JSON.stringify(before) === JSON.stringify(value)) {
                now.set(name, before);
            } else {
                same = false;
            }
        }
        if (!same) {
            this.#touch(kind);
        }
    }

    /** @param {string} kind */
    #of(kind) {
        if (!this.#kinds.has(kind)) {
            this.#kinds.set(kind, new Map());
        }
        return /** @type {Map<string, unknown>} */ (this.#kinds.get(kind));
    }

    /** @param {string} kind */
    #touch(kind) {
        this.#versions.set(kind, (this.#versions.get(kind) ?? 0) + 1);
    }

    /** @param {number} at */
    #hear(at) {
        this.heard = at;
        this.#ahead = at - Date.now();
    }
}

/** @param {string} key */
function split(key) {
    const slash = key.indexOf("/");
    return slash < 0 ? [key, ""] : [key.slice(0, slash), key.slice(slash + 1)];
}
