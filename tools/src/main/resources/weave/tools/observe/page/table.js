// A sortable table that updates its rows in place.

import { el, keep, set, write } from "./dom.js";
import { count, number } from "./words.js";

/** The rows shown at first; in a table of thousands, users search rather than scroll. */
const ROWS = 200;

/** @template T */
export class Table {
    element;
    #columns;
    /** @type {{by: SortKey<T>, isTurned: boolean} | null} */
    #sorted = null;
    #limit = ROWS;
    /** @type {T[]} */
    #items = [];
    #describe;

    /**
     * @param {string} caption describes the table to screen readers
     * @param {Column<T>[]} columns each {title, fill, by, hint, name}: `fill` gives a cell's
     *     content from an item, `by` the number or text to sort by, `name` a class. The first one
     *     names the row
     * @param {RowIdentity<T>} describe a row is refilled when its item's signature changes
     */
    constructor(caption, columns, describe, limit = ROWS) {
        this.#columns = columns;
        this.#describe = describe;
        this.#limit = limit;
        this.heads = columns.map((column) => this.#head(column));
        this.body = el("tbody");
        this.more = el("button", { type: "button", class: "more", hidden: true });
        this.more.addEventListener("click", () => {
            this.#limit *= 4;
            this.show(this.#items, this.isChosen);
        });
        const table = el(
            "table",
            {},
            el("caption", { class: "unseen" }, caption),
            el("thead", {}, el("tr", {}, this.heads)),
            this.body,
        );
        this.element = el("div", { class: "table" }, table, this.more);
    }

    /**
     * @param {T[]} items
     * @param {(item: T) => boolean} [isChosen] whether an item's row is the selected one
     */
    show(items, isChosen = () => false) {
        this.#items = items;
        this.isChosen = isChosen;
        const { keyOf, signOf } = this.#describe;
        const shown = this.#inOrder(items).slice(0, this.#limit);
        keep(
            this.body,
            shown,
            keyOf,
            () => /** @type {Row} */ (el("tr")),
            (row, item) => {
                const sign = signOf(item);
                if (row.sign !== sign) {
                    row.sign = sign;
                    row.isChosen = undefined;
                    this.#columns.forEach((column, at) => put(row, at, cell(column, at, item)));
                }
                choose(row, isChosen(item));
            },
        );
        const hidden = items.length - shown.length;
        this.more.hidden = hidden === 0;
        write(this.more, hidden ? `Show more of the other ${number(hidden)}` : "");
    }

    /** @param {Column<T>} column */
    #head(column) {
        const attributes = { scope: "col", class: column.name, title: column.hint };
        if (!column.by) {
            return el("th", attributes, column.title);
        }
        const button = el("button", { type: "button" }, column.title);
        button.addEventListener("click", () => this.#sortBy(column));
        return el("th", attributes, button);
    }

    /**
     * Cycles through the column's default order, its reverse, and unsorted.
     *
     * @param {Column<T>} column
     */
    #sortBy(column) {
        const { by, isTurned } = this.#sorted ?? {};
        const isSame = by === column.by;
        this.#sorted =
            isSame && isTurned
                ? null
                : { by: /** @type {SortKey<T>} */ (column.by), isTurned: isSame };
        this.heads.forEach((head, at) => {
            const isSorted = this.#sorted && this.#columns[at].by === this.#sorted.by;
            set(
                head,
                "aria-sort",
                isSorted ? (this.#sorted?.isTurned ? "descending" : "ascending") : null,
            );
        });
        this.show(this.#items, this.isChosen);
    }

    /** @param {T[]} items */
    #inOrder(items) {
        if (!this.#sorted) {
            return items;
        }
        const { by, isTurned } = this.#sorted;
        const sorted = items
            .map((item) => /** @type {const} */ ([by(item), item]))
            .sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0))
            .map(([, item]) => item);
        return isTurned ? sorted.reverse() : sorted;
    }
}

/**
 * Leaves an unchanged cell alone, so that a link in it keeps the focus.
 *
 * @param {Row} row
 * @param {number} at
 * @param {Element} fresh
 */
function put(row, at, fresh) {
    const old = row.cells[at];
    if (!old) {
        row.append(fresh);
    } else if (!old.isEqualNode(fresh)) {
        old.replaceWith(fresh);
    }
}

/** @param {Row} row @param {boolean} isChosen */
function choose(row, isChosen) {
    if (row.isChosen !== isChosen) {
        row.isChosen = isChosen;
        row.classList.toggle("chosen", isChosen);
        const link = row.querySelector("th a");
        if (link) {
            set(link, "aria-current", isChosen ? "true" : null);
        }
    }
}

/**
 * @template T
 * @param {Column<T>} column
 * @param {number} at
 * @param {T} item
 */
function cell(column, at, item) {
    const content = [column.fill(item)].flat().filter((part) => part != null);
    return at === 0
        ? el("th", { scope: "row", class: column.name }, ...content)
        : el("td", { class: column.name }, ...content);
}

/**
 * "12 of 300 hosts", or just the total if all match.
 *
 * @param {number} found
 * @param {number} all
 * @param {string} noun
 */
export function share(found, all, noun) {
    return found === all ? count(all, noun) : `${number(found)} of ${count(all, noun)}`;
}
