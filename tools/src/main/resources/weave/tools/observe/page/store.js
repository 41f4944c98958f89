// The daemon's state as it was told: one flat map, taken apart by the first word of its keys.

export class Store {
    /**
     * Kind, such as "host", to a map from the rest of the key to the value.
     *
     * @type {Map<string, Map<string, unknown>>}
     */
    #kinds = new Map();
    /** @type {Map<string, number>} */
    #versions = new Map();
    /** The daemon's clock minus ours. */
    #ahead = 0;
    /** When we last heard something, by the daemon's clock; 0 before. */
    heard = 0;

    /** The daemon's time, in ms since 1970. */
    now() {
        return Date.now() + this.#ahead;
    }

    /**
     * All that there is: what was here before and is not in it is gone.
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

    /** What is new, and what is gone. @param {Wire.Change} change */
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
     * From the names of a kind to their values.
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
     * A function that computes anew only after something of these kinds has changed.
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
     * After a reconnect nearly everything is as it was, and whoever shows it has nothing to do.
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
