// The matrix of all host pairs: a row for each reporting host, a column for each remote host.

import { go } from "./address.js";
import { el, hostLink, say, set, sign, write } from "./dom.js";
import { deviates, deviations, GONE, LINKS, SELF, SLEEVE, why } from "./mesh.js";
import { explain, SCALES, stepOf } from "./scale.js";
import { Table } from "./table.js";
import { count, loss, rate, roundTrip } from "./words.js";

/** Sizes in CSS pixels. Names are drawn only if the rows are tall enough. */
const CELL_MAX = 22;
const NAMED = 11;
const NAMES = 130;
const LISTED = 100;

/** @type {Record<string, Cell | undefined>} */
const STEPS = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };

export class Matrix {
    #model;
    /** @type {Cell | null} */
    #cursor = null;
    #aimed = "Hover over a cell for details of the connection.";
    #drawn = "";
    scale = SCALES[""];
    names = 0;
    cell = 0;

    /** @param {Model} model @param {() => void} render */
    constructor(model, render) {
        this.#model = model;
        this.canvas = el("canvas", { role: "img", tabindex: 0 });
        this.aim = el("p", { class: "aim" });
        this.scales = Object.entries(SCALES).map(([name, { title }]) =>
            el("a", { href: `#colour=${name}`, "data-scale": name }, title),
        );
        this.key = el("ul", { class: "legend", "aria-label": "Colours" });
        this.first = el("p", { class: "first" });
        this.table = pairTable(model);
        this.element = el(
            "section",
            { class: "matrix", "aria-label": "Matrix" },
            el("nav", { class: "switch", "aria-label": "Colours" }, this.scales),
            this.aim,
            this.canvas,
            this.key,
            this.first,
            this.table.element,
        );
        this.canvas.addEventListener("pointermove", (event) => this.#point(this.#cellAt(event)));
        this.canvas.addEventListener("click", (event) => this.#open(this.#cellAt(event)));
        this.canvas.addEventListener("keydown", (event) => this.#walk(event));
        new ResizeObserver(() => render()).observe(this.element);
        matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
            this.#drawn = "";
            render();
        });
    }

    /** @param {Place} place */
    show({ colour }) {
        const width = this.element.clientWidth;
        const mesh = this.#model.mesh();
        this.scale = SCALES[colour] ?? SCALES[""];
        this.scales.forEach((link) =>
            set(link, "aria-current", link.dataset.scale === colour ? "true" : null),
        );
        const version = [width, colour, this.#model.version()].join();
        if (!width || !mesh.size || version === this.#drawn) {
            return;
        }
        this.#drawn = version;
        this.#measure(width, mesh.size);
        this.#draw(mesh);
        explain(this.key, this.scale, mesh);
        const odd = deviations(mesh, LISTED);
        const total = mesh.counts.reduce(
            (sum, many, state) => sum + (deviates(mesh, state) ? many : 0),
            0,
        );
        set(
            this.canvas,
            "aria-label",
            `${count(mesh.size, "host")}, all pairs; ${count(total, "abnormal connection")}`,
        );
        write(this.aim, this.#aimed);
        write(
            this.first,
            total > odd.length
                ? `The first ${LISTED} of ${count(total, "abnormal connection")}:`
                : "",
        );
        this.table.element.hidden = !odd.length;
        this.table.show(odd);
    }

    /** @param {number} width @param {number} size */
    #measure(width, size) {
        const wide = Math.min(CELL_MAX, Math.floor((width - NAMES) / size));
        this.names = wide >= NAMED ? NAMES : 0;
        this.cell = wide >= NAMED ? wide : Math.max(1, Math.floor(width / size));
        const scale = devicePixelRatio;
        const [across, down] = [this.names + this.cell * size, this.cell * size];
        this.canvas.width = across * scale;
        this.canvas.height = down * scale;
        this.canvas.style.width = `${across}px`;
        this.canvas.style.height = `${down}px`;
    }

    /** Draws one pixel per pair, then scales the image. @param {Mesh} mesh */
    #draw(mesh) {
        const { size } = mesh;
        const paint = this.#painter(mesh, (name) => rgb(this.#colour(name)));
        const pixels = new ImageData(size, size);
        const words = new Uint32Array(pixels.data.buffer);
        for (let at = 0; at < words.length; at++) {
            words[at] = paint(at);
        }
        const small = new OffscreenCanvas(size, size);
        /** @type {CanvasImageData} */ (small.getContext("2d")).putImageData(pixels, 0, 0);
        const context = /** @type {CanvasRenderingContext2D} */ (this.canvas.getContext("2d"));
        context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
        context.imageSmoothingEnabled = false;
        context.drawImage(small, this.names, 0, this.cell * size, this.cell * size);
        if (this.names) {
            this.#rule(context, mesh);
        }
    }

    /**
     * If there is room, adds names, gaps and a mark for each missing connection.
     *
     * @param {CanvasRenderingContext2D} context
     * @param {Mesh} mesh
     */
    #rule(context, mesh) {
        const { cell, names } = this;
        context.font = `12px ${getComputedStyle(this.canvas).fontFamily}`;
        context.textBaseline = "middle";
        context.fillStyle = this.#colour("--ink");
        mesh.hosts.forEach((host, row) => {
            context.fillText(shortened(context, host.short, names - 8), 0, (row + 0.5) * cell);
        });
        context.fillStyle = this.#colour("--surface");
        for (let at = 0; at <= mesh.size; at++) {
            context.fillRect(names + at * cell - 1, 0, 1, cell * mesh.size);
            context.fillRect(names, at * cell - 1, cell * mesh.size, 1);
        }
        context.textAlign = "center";
        mesh.cells.forEach((state, at) => {
            if (!this.scale.text && deviates(mesh, state)) {
                const [x, y] = [(at % mesh.size) + 0.5, Math.floor(at / mesh.size) + 0.5];
                context.fillText("~–·×"[state - SLEEVE], names + x * cell, y * cell);
            }
        });
    }

    /** The colour in the current theme, light or dark. @param {string} name */
    #colour(name) {
        this.canvas.style.color = `var(${name})`;
        const { color } = getComputedStyle(this.canvas);
        this.canvas.style.color = "";
        return color;
    }

    /** @type {(mesh: Mesh, colour: (name: string) => number) => (cell: number) => number} */
    #painter(mesh, colour) {
        const states = LINKS.map(({ name }, state) =>
            colour(state >= SLEEVE && !deviates(mesh, state) ? "--link-ok" : `--link-${name}`),
        );
        const { at } = this.scale;
        if (at === undefined) {
            return (cell) => states[mesh.cells[cell]];
        }
        const steps = [1, 2, 3, 4, 5].map((step) => colour(`--heat-${step}`));
        const rates = mesh.hosts.map((host) => this.#model.rates(host));
        return (cell) => {
            const row = Math.floor(cell / mesh.size);
            const value = rates[row]?.[mesh.hosts[cell % mesh.size].id]?.[at] ?? -1;
            const isKnown = value >= 0 && mesh.cells[cell] !== SELF;
            return isKnown
                ? steps[stepOf(/** @type {NumberScale} */ (this.scale), value)]
                : states[mesh.cells[cell] === SELF ? SELF : GONE];
        };
    }

    /** @param {MouseEvent} event @return {Cell | null} */
    #cellAt({ offsetX, offsetY }) {
        const row = Math.floor(offsetY / this.cell);
        const column = Math.max(0, Math.floor((offsetX - this.names) / this.cell));
        const { size } = this.#model.mesh();
        return row >= 0 && row < size && column < size ? [row, column] : null;
    }

    /** @param {Cell | null} cell */
    #point(cell) {
        this.#cursor = cell ?? this.#cursor;
        if (cell) {
            this.#aimed = this.#describe(cell);
            write(this.aim, this.#aimed);
        }
    }

    /** @param {Cell} cell */
    #describe([row, column]) {
        const mesh = this.#model.mesh();
        const [from, to] = [mesh.hosts[row], mesh.hosts[column]];
        const state = mesh.cells[row * mesh.size + column];
        const numbers = this.#model.rates(from)?.[to.id];
        const reason = why(mesh, row, column);
        const parts = [
            LINKS[state].word,
            reason,
            numbers && `round trip ${roundTrip(numbers[0])}, loss ${loss(numbers[3])}`,
            numbers && `sent ${rate(numbers[2])}, received ${rate(numbers[1])}`,
        ];
        return state === SELF
            ? from.label
            : `${from.label} → ${to.label}: ${parts.filter(Boolean).join("; ")}`;
    }

    /** @param {Cell | null} cell */
    #open(cell) {
        if (cell) {
            go({ host: this.#model.hosts()[cell[0]].key });
        }
    }

    /** @param {KeyboardEvent} event */
    #walk(event) {
        const { size } = this.#model.mesh();
        const step = STEPS[event.key];
        if (step) {
            event.preventDefault();
            const [row, column] = this.#cursor ?? [0, -1];
            /** @param {number} at */
            const within = (at) => Math.max(0, Math.min(size - 1, at));
            this.#point([within(row + step[0]), within(column + step[1])]);
            say(this.#aimed);
        } else if (event.key === "Enter") {
            this.#open(this.#cursor);
        }
    }
}

/** @param {Model} model */
function pairTable(model) {
    /** @param {number} at */
    const host = (at) => model.hosts()[at];
    /** @param {Deviation} pair */
    const reason = ({ a, b }) => why(model.mesh(), a, b);
    /** @type {Column<Deviation>[]} */
    const columns = [
        {
            title: "Between",
            name: "name",
            fill: ({ a, b }) => [hostLink(host(a)), " and ", hostLink(host(b))],
        },
        {
            title: "State",
            name: "state",
            fill: ({ state }) => [sign(LINKS[state].level, ""), LINKS[state].word],
        },
        { title: "Reason", name: "why", fill: reason },
    ];
    /** @param {Deviation} pair */
    const keyOf = ({ a, b }) => `${host(a).peer} ${host(b).peer}`;
    /** @param {Deviation} one */
    const signOf = (one) =>
        [one.state, host(one.a).label, host(one.b).label, reason(one)].join("\n");
    return new Table("Abnormal connections", columns, { keyOf, signOf });
}

/** @param {CanvasRenderingContext2D} context @param {string} text @param {number} width */
function shortened(context, text, width) {
    let short = text;
    while (context.measureText(short).width > width && short.length > 1) {
        short = `${short.slice(0, -2)}…`;
    }
    return short;
}

/** Converts a colour like rgb(29, 122, 70) to a 32-bit pixel. @param {string} colour */
function rgb(colour) {
    const [red, green, blue] = /** @type {string[]} */ (colour.match(/\d+/g)).map(Number);
    return ((255 << 24) | (blue << 16) | (green << 8) | red) >>> 0;
}
