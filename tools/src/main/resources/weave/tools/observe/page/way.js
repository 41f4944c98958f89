// The path of frames between two endpoints, as the daemon computes it for "weave trace".

import { go } from "./address.js";
import { el, hostLink, say, sign } from "./dom.js";
import { called, findContainers, findHosts } from "./search.js";

const HOP = /^ *\d+ {2}([0-9a-f:]{17})(?:\(.*\))? -> ([0-9a-f:]{17})(?:\(.*?\))? {2}(.*)$/;
const SUGGESTIONS = 20;

export class TraceView {
    #model;
    #asked = "";

    /** @param {Model} model */
    constructor(model) {
        this.#model = model;
        this.known = el("datalist", { id: "places" });
        this.from = el("input", {
            name: "from",
            list: "places",
            autocomplete: "off",
            spellcheck: "false",
        });
        this.to = el("input", {
            name: "to",
            list: "places",
            autocomplete: "off",
            spellcheck: "false",
        });
        this.form = el(
            "form",
            {},
            el("label", {}, "From ", this.from),
            el("label", {}, "To ", this.to),
            el("button", { type: "submit" }, "Trace"),
            this.known,
        );
        this.answer = el("div", { class: "answer" });
        const hint = "Hosts and containers, by name, DNS name or address.";
        this.element = el(
            "section",
            { class: "way", "aria-label": "Trace" },
            this.form,
            el("p", { class: "hint" }, hint),
            this.answer,
        );
        this.form.addEventListener("input", (event) =>
            this.#suggest(/** @type {HTMLInputElement} */ (event.target).value),
        );
        this.form.addEventListener("submit", (event) => {
            event.preventDefault();
            this.#asked = "";
            go({ from: this.from.value.trim(), to: this.to.value.trim() });
            this.show({ from: this.from.value.trim(), to: this.to.value.trim() });
        });
    }

    /** @param {Pick<Place, "from" | "to">} place */
    show({ from, to }) {
        const asked = `${from}\n${to}`;
        if (asked === this.#asked || !this.#model.hosts().length) {
            return;
        }
        this.#asked = asked;
        this.from.value = from;
        this.to.value = to;
        this.answer.replaceChildren();
        if (from && to) {
            this.#ask(from, to, asked);
        }
    }

    /** Limits suggestions, or the browser would filter thousands per key. @param {string} text */
    #suggest(text) {
        const found = [
            ...findHosts(this.#model.hosts(), text)
                .slice(0, SUGGESTIONS)
                .map((host) => host.label),
            ...findContainers(this.#model.containers(), text)
                .slice(0, SUGGESTIONS)
                .map((one) => one.addresses[0] ?? one.label),
        ];
        this.known.replaceChildren(...[...new Set(found)].map((value) => el("option", { value })));
    }

    /** @param {string} from @param {string} to @param {string} asked */
    async #ask(from, to, asked) {
        const places = [from, to].map((text) => this.#place(text));
        const unclear = places.find((end) => end.question !== undefined);
        if (unclear) {
            this.#refuse(unclear.question);
            return;
        }
        const ends = /** @type {TraceEnd[]} */ (places);
        const query = new URLSearchParams({ from: ends[0].peer, to: ends[1].peer });
        try {
            const answer = await fetch(`/page/trace?${query}`);
            const text = await answer.text();
            if (asked === this.#asked) {
                answer.ok ? this.#draw(text, ends) : this.#refuse(text.trim());
            }
        } catch {
            this.#asked = "";
            this.#refuse("No response from the daemon.");
        }
    }

    /**
     * Resolves an endpoint locally if possible. Otherwise the text goes to the daemon, which knows
     * more, such as addresses learned by ARP.
     *
     * @param {string} text
     * @return {TraceEnd | {question: string}}
     */
    #place(text) {
        const found = called(this.#model, text);
        const hosts = new Set(found.map((one) => one.host));
        if (hosts.size > 1) {
            const which = found
                .slice(0, SUGGESTIONS)
                .map(
                    ({ host, container }) =>
                        `${container?.addresses[0] ?? host.peer} on ${host.label}`,
                );
            return { question: `“${text}” is ambiguous. Use one of: ${which.join(", ")}` };
        }
        return found.length ? { peer: found[0].host.peer, ...found[0] } : { peer: text };
    }

    /** @param {string} text */
    #refuse(text) {
        say(text);
        this.answer.replaceChildren(el("p", { class: "refusal" }, sign("warn", ""), text));
    }

    /**
     * Draws the containers at both ends, the hosts between them and the details of each hop.
     *
     * @param {string} text
     * @param {TraceEnd[]} ends
     */
    #draw(text, [from, to]) {
        const lines = text.split("\n").filter(Boolean);
        const hops = lines.map((line) => HOP.exec(line)).filter((hop) => hop !== null);
        const steps = el("ol", { class: "steps" });
        /** @param {string} kind @param {...Content} content */
        const add = (kind, ...content) => steps.append(el("li", { class: kind }, ...content));
        /** @param {string} peer */
        const host = (peer) => {
            const known = this.#model.byPeer().get(peer);
            return known ? hostLink(known) : peer;
        };
        /** @param {TraceEnd} end */
        const end = ({ container }) => {
            if (container && !container.isHost) {
                add(
                    "container",
                    container.label,
                    " ",
                    el("small", {}, container.addresses[0] ?? ""),
                );
            }
        };
        end(from);
        hops.forEach(([, here, , link], at) => {
            if (at === 0) {
                add("stop", host(here));
            }
            add(
                "link",
                link.split(", ").map((part) => el("span", {}, part)),
            );
            add("stop", host(hops[at][2]));
        });
        if (!hops.length && from.host) {
            add("stop", hostLink(from.host));
        }
        end(to);
        const reason = lines
            .filter((line) => !HOP.test(line))
            .join(" ")
            .trim();
        const raw = el(
            "details",
            {},
            el("summary", {}, "Output of “weave trace”"),
            el("pre", { tabindex: 0 }, text),
        );
        this.answer.replaceChildren(steps, el("p", { class: "reason" }, reason), raw);
        say(reason);
    }
}
