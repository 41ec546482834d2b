// loader.js -- loads and refreshes the data of all views, and shows when it was read and whether it is stale.
//
// A view reads through sources. A heartbeat detects a server that does not respond, whatever the view is reading.
//
// Invariants
//   1. A source has one read in flight at most, and the result of a replaced read is never shown.
//   2. A refresh starts only while the tab is visible, the heartbeat succeeds, and no other source is reading.
//   3. A read that gets no usable response leaves the old data on the page, marked as stale.
import { span, zonedClock } from "./dom.js";
import * as api from "./api.js";

export const TICK_MS = 250;
export const HEARTBEAT_MS = 2000;
export const HEARTBEAT_TIMEOUT_MS = 6000;
const RETRY_MS = 2000;
const PAUSE_FACTOR = 10; // a source pauses this many times as long as a read takes
const PAUSE_MS_MAX = 60000;
export const OVERDUE_MS = 6000; // data is stale when its refresh is this late
const AIMING_MS = 1500; // rows stay in place this long after the pointer has moved over a link or button

const main = document.getElementById("main");
const trouble = document.getElementById("trouble");
const readTime = document.getElementById("read-time");
const sources = new Set(); // of the current view
let heartbeat = null;
let aimedAt = -Infinity;

class Source {
    readAt = null; // wall-clock time at which the shown data was requested
    dueAt = Infinity; // monotonic time of the next refresh
    failure = null; // why the last read had no usable response
    isReading = false;
    isPaused = false;
    lastReadMs = 0; // how long the last read took
    #controller = null;

    constructor(options) {
        this.options = options;
    }

    /** Read now, instead of a read in flight. Resolves when this read is shown, has failed or was replaced. */
    reload(argument) {
        this.dueAt = Math.min(this.dueAt, performance.now());
        return this.#read(argument, false);
    }

    /** Reload because the view asks for something else, such as another path. The old data is removed at once. */
    restart(argument) {
        this.readAt = null;
        this.options.clear?.();
        return this.reload(argument);
    }

    /** Reload with a read that reuses earlier data, so the time of that data and the next refresh stay. */
    extend(argument) {
        return this.#read(argument, this.readAt !== null);
    }

    /** Mark the data as stale because of FAILURE, and read again soon. For a stream that has ended. */
    interrupt(failure) {
        this.#controller.abort();
        Object.assign(this, { failure, isReading: false, dueAt: performance.now() + RETRY_MS });
        showState();
    }

    close() {
        this.#controller?.abort();
        sources.delete(this);
    }

    async #read(argument, isPartial) {
        const { read, show, fail, hasWaited, everyMs = Infinity, timeoutMs } = this.options;
        this.#controller?.abort();
        const { signal } = (this.#controller = new AbortController());
        const get = (name, query) => api.get(name, query, { signal, timeoutMs });
        const startedAt = Date.now();
        const started = performance.now();
        let error = null;
        let factor = PAUSE_FACTOR;
        this.isReading = true;
        try {
            const data = await read({ get, signal, argument });
            if (hasWaited?.(data)) factor = 1;
            if (!signal.aborted) show(data);
        } catch (thrown) {
            error = thrown;
        }
        if (signal.aborted) return;
        const isRejected = error instanceof api.Refusal && !error.isTransient && fail !== undefined;
        const now = performance.now();
        const costMs = Math.min(now - started, this.lastReadMs); // one slow read is a stall of the server, not a cost
        const backoffMs = this === heartbeat ? 0 : Math.min(factor * costMs, PAUSE_MS_MAX);
        this.lastReadMs = now - started;
        this.isReading = false;
        if (error !== null && !isRejected) {
            this.failure = error;
            this.dueAt = now + Math.max(RETRY_MS, backoffMs);
        } else if (!isPartial) {
            this.failure = null;
            this.readAt = startedAt;
            this.dueAt = now + Math.max(everyMs, isRejected && error.status !== 404 ? PAUSE_MS_MAX : backoffMs);
        }
        if (error !== null && !(error instanceof api.Refusal)) reportError(error);
        else if (isRejected || (error !== null && this.readAt === null)) fail?.(error);
        showState();
    }
}

/** Add a source to the current view, which closes it when the view is left. The caller starts it with `reload`.
 *
 *   read({get, signal, argument})  returns the data. `get` is api.get; `signal` aborts when the read is replaced.
 *   show(data)                     draws it, with `fill` so that the focus stays.
 *   fail(refusal)                  draws a rejection, or any failure while there is no data to keep.
 *   clear()                        removes the data, for `restart`. Optional.
 *   everyMs                        the shortest pause between refreshes. Without it, only the user refreshes.
 *   element                        refreshes wait while the user selects text or aims at a button in it. Optional.
 *   hasWaited(data)                true if the read was slow because it waited, not because it was costly. Optional.
 *   isLive                         the data is a stream, and is current as long as the heartbeat is. Optional.
 *   timeoutMs                      of each request, instead of the default. Optional. */
export function source(options) {
    const added = new Source(options);
    sources.add(added);
    return added;
}

/** Close all sources of the current view. */
export function closeAll() {
    for (const one of sources) one.close();
    showState();
}

/** Start the heartbeat with the `read` and `show` of a source, and start refreshing. Returns the heartbeat. */
export function start({ read, show }) {
    heartbeat = new Source({
        read, everyMs: HEARTBEAT_MS, timeoutMs: HEARTBEAT_TIMEOUT_MS,
        show: (data) => {
            for (const one of heartbeat.failure ? sources : []) { // the server is back, and a stream may have died unnoticed
                one.lastReadMs = 0;
                if (one.dueAt < Infinity || one.options.isLive) one.dueAt = Math.min(one.dueAt, performance.now());
            }
            show(data);
        },
    });
    heartbeat.dueAt = performance.now();
    setInterval(tick, TICK_MS);
    return heartbeat;
}

// ---- refreshing ----

function isHeld({ isPaused, options: { element } }) {
    const selection = getSelection();
    return isPaused || (element !== undefined && !selection.isCollapsed && element.contains(selection.anchorNode));
}

function tick() {
    if (document.hidden) return;
    const now = performance.now();
    const isAimedAt = (one) => now - aimedAt < AIMING_MS && one.options.element?.matches(":hover");
    if (!heartbeat.isReading && heartbeat.dueAt <= now) heartbeat.reload();
    if (!heartbeat.failure && ![...sources].some((one) => one.isReading)) {
        const due = [...sources].filter((one) => one.dueAt <= now && !isHeld(one) && !isAimedAt(one));
        due.sort((a, b) => a.dueAt - b.dueAt)[0]?.reload();
    }
    showState();
}

function reloadAll() {
    heartbeat?.reload();
    for (const one of sources) one.reload();
}

// ---- the state of the data ----

function setText(element, text) {
    if (element.textContent !== text) element.textContent = text;
}

function showState() {
    if (heartbeat === null) return;
    const shown = sources.size > 0 ? [...sources] : [heartbeat];
    const times = shown.filter((one) => one.readAt !== null)
        .map((one) => (one.options.isLive && !one.failure ? Math.max(one.readAt, heartbeat.readAt) : one.readAt));
    const readAt = Math.min(...times);
    const failure = heartbeat.failure ?? shown.find((one) => one.failure)?.failure;
    const isOverdue = (one) => one.readAt !== null && !isHeld(one) && performance.now() - one.dueAt > OVERDUE_MS;
    const isStale = times.length > 0 && (Boolean(failure) || [heartbeat, ...sources].some(isOverdue));
    const age = Date.now() - readAt;
    const isRetried = !shown.some((one) => one.failure === failure && one.isPaused);

    setText(readTime, times.length === 0 ? (failure ? "No data" : "Reading …")
        : `${isStale ? "Stale: read" : shown.some(isHeld) ? "Paused: read" : "Read"} at ${zonedClock(readAt)}`
            + (isStale || age >= 15000 ? `, ${span(age)} ago` : ""));
    setText(trouble, failure ? `${isStale ? "The data below is stale" : "No data"}: ${failure.message}.${isRetried ? " Retrying …" : ""}` : "");
    trouble.hidden = !failure;
    document.body.classList.toggle("stale", isStale);
}

main.addEventListener("pointermove", (event) => {
    if (event.target.closest("a, button")) aimedAt = performance.now();
});
document.getElementById("refresh").addEventListener("click", reloadAll);
api.onLogin(reloadAll); // ACLs may allow more, or less
api.onWrite(() => {
    for (const one of sources) if (one.options.everyMs && !one.isPaused) one.reload();
});
