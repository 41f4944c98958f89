// Assembles the page: one state feeds all views, and the URL fragment holds the selection.

import { followLinks, read } from "./address.js";
import { say, set, write } from "./dom.js";
import { HostView } from "./host.js";
import { List } from "./list.js";
import { HostMap } from "./map.js";
import { Matrix } from "./matrix.js";
import { Model } from "./model.js";
import { AddressView } from "./names.js";
import { EventLogView } from "./news.js";
import { PathView } from "./path.js";
import { Poller } from "./poller.js";
import { ServiceMap } from "./services.js";
import { Store } from "./store.js";
import { Stream } from "./stream.js";
import { SummaryView } from "./top.js";
import { clock, lasting } from "./words.js";

/** On wide screens the list is shown beside the views; page.css uses the same breakpoint. */
const wide = matchMedia("(min-width: 1000px)");
/** The interval at which displayed durations are refreshed, in ms. */
const AGE = 2_000;
/** Up to this many hosts, the host map and the path show the traffic of all connections. */
const MEASURED = 60;

/** @param {string} name */
const part = (name) => /** @type {HTMLElement} */ (document.getElementById(name));
const store = new Store();
const model = new Model(store);

const top = new SummaryView(model, render);
const list = new List(model, /** @type {HTMLInputElement} */ (part("search")), wide);
const host = new HostView(model);
const beside = new EventLogView(model, "news-beside");
/**
 * @type {Record<string, {element: HTMLElement, show(place: Place, found?: Found | null): void}>}
 */
const views = {
    services: new ServiceMap(model, render),
    map: new HostMap(model, render),
    matrix: new Matrix(model, render),
    path: new PathView(model, render),
    names: new AddressView(model),
    news: new EventLogView(model),
};
/** @type {Connection} */
let connection = { state: "connecting" };
let planned = 0;
/** The previously selected host, to which the focus returns. @type {string | null} */
let former = null;

/** Coalesces many changes into one frame. */
function render() {
    planned ||= requestAnimationFrame(() => {
        planned = 0;
        const began = performance.now();
        draw();
        performance.measure("weaved", { start: began });
    });
}

function draw() {
    const place = read();
    const view = viewOf(place);
    const hasSide = Boolean(place.host || place.search || place.list);
    set(document.body, "data-full", view === "services" && !hasSide);
    set(document.body, "data-view", view);
    for (const link of part("views").children) {
        const { dataset } = /** @type {HTMLElement} */ (link);
        set(link, "aria-current", dataset.view === view ? "page" : null);
    }
    for (const name in views) {
        views[name].element.hidden = name !== view;
    }
    showConnection();
    if (!store.heard) {
        return;
    }
    top.show();
    list.show(place);
    host.show(place);
    beside.element.hidden = Boolean(place.host);
    beside.show();
    follow(place.host);
    views[view]?.show(place, list.found);
    document.title = `${top.text.textContent} – ${model.host(model.self().host)?.label ?? "weaved"}`;
    part("self").textContent = model.host(model.self().host)?.label ?? "";
    const chosen = model.host(place.host);
    tellSum();
    const isAll =
        view === "matrix"
            ? place.colour
            : ["map", "path"].includes(view) && model.hosts().length <= MEASURED;
    stream.look(isAll ? ["all"] : chosen ? [chosen.peer] : []);
}

/** @param {Place} place */
function viewOf(place) {
    // Links that were shared earlier call the path view "way".
    const name = place.view === "way" ? "path" : place.view;
    if (Object.hasOwn(views, name)) {
        return name;
    }
    if (!wide.matches) {
        return "list";
    }
    return place.host || place.search || place.list ? "map" : "services";
}

/**
 * Moves the keyboard focus to a selected host, and back when it is closed.
 *
 * @param {string} key
 */
function follow(key) {
    if (former !== null && former !== key) {
        const focused = /** @type {Element} */ (document.activeElement);
        const isLost = focused === document.body || !focused.checkVisibility();
        if (key) {
            host.reveal(isLost, !wide.matches);
        } else if (isLost) {
            list.reveal(model.host(former));
        }
    }
    former = key;
}

/** Marks stale data, which must not look current. */
function showConnection() {
    const { state, since = 0, why } = connection;
    const now = Date.now();
    set(document.body, "data-connection", state);
    const seen = store.heard ? " The data shown is from that time." : "";
    const reason = why
        ? `The daemon refused the event stream: ${why}.`
        : `No contact with the daemon since ${clock(since, now)}.`;
    const texts = {
        connecting: "Connecting",
        live: "Live",
        paused: `Paused at ${clock(since, now)}`,
        lost: `${reason}${seen}`,
    };
    write(part("live"), state === "lost" ? `No contact for ${lasting(now - since)}` : texts[state]);
    write(part("lost"), state === "lost" ? texts.lost : "");
    part("lost").hidden = state !== "lost";
    write(part("pause"), state === "paused" ? "Resume" : "Pause");
}

/** The last status announced to screen readers. */
let known = "";
function tellSum() {
    const [worst] = model.findings();
    const text =
        connection.state === "lost"
            ? "No contact with the daemon"
            : worst
              ? `${worst.subject}: ${worst.text}`
              : (top.text.textContent ?? "");
    if (text !== known) {
        known = text;
        say(text);
    }
}

/** @type {(...event: Wire.Event) => void} */
function take(...[name, event]) {
    if (name === "state" && event.build !== document.documentElement.dataset.build) {
        reload(event.build);
    }
    name === "state" ? store.replace(event) : store.change(event);
    render();
}

/**
 * Reloads after a daemon upgrade; only once, in case a proxy caches the old scripts.
 *
 * @param {string} build
 */
function reload(build) {
    if (sessionStorage.getItem("reloaded") !== build) {
        sessionStorage.setItem("reloaded", build);
        location.reload();
    }
}

part("top").append(top.element);
part("list").append(list.element);
part("host").append(host.element, beside.element);
part("view").append(...Object.values(views).map(({ element }) => element));
// Lets keyboard users skip hundreds of links.
part("past").addEventListener("click", () =>
    /** @type {HTMLElement} */ (part("views").querySelector("[aria-current]")).focus(),
);
followLinks();
addEventListener("hashchange", render);
wide.addEventListener("change", render);
setInterval(render, AGE);
const stream = new Stream(take, (told) => {
    connection = told;
    Poller.isPaused = told.state === "paused";
    render();
});
part("pause").addEventListener("click", () => stream.pause(connection.state !== "paused"));
