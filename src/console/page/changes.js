// changes.js -- shows changes below a path as they happen, the newest first.
//
// A user who may read the change feed gets every change, because the feed resumes from the last zxid. Other users get
// the events of a watch. Wherever following begins anew, a row marks the gap.
import { h, exactClock, fill, pathForm, plural, treeLink } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import { sentence } from "./dialogs.js";

const ROWS_MAX = 500;
const FEED_EVERY_MS = 500;
const PAGES_MAX = 20; // of the feed in one read; a reader who is further behind skips to the end
const words = { created: "created", deleted: "deleted", changed: "changed", children: "children changed", acl: "new ACL" };
const types = { create: "created", delete: "deleted", setData: "changed", setACL: "acl" };

/** The rows for one path. They outlive the view, so that they are still there when the user returns. */
class Log {
    rows = h("ol", { class: "changes", "aria-label": "Changes" });
    count = 0;
    gaps = 0;
    hasBegun = false;
    after = null; // the zxid after which the feed resumes
    isInterrupted = false; // the last read of the feed did not finish
    token = api.me.token; // of the login that follows

    constructor(path) {
        this.path = path;
    }

    #insert(kind, time, word, text) {
        this.rows.prepend(h("li", { class: kind }, h("time", {}, exactClock(time)), h("span", { class: "tag" }, word), text));
        for (let row = this.rows.lastChild; row && this.rows.children.length > ROWS_MAX + Math.min(this.gaps, ROWS_MAX);) {
            const newer = row.previousSibling;
            if (row.className !== "gap" || this.gaps > ROWS_MAX) row.remove();
            row = newer;
        }
    }

    add({ type, time, path }) {
        this.count++;
        this.#insert(type, time, words[type] || type, h("a", { href: treeLink(path) }, path));
    }

    markGap(reason) {
        if (this.rows.firstChild?.className === "gap") return;
        this.gaps++;
        this.#insert("gap", Date.now(), "gap", h("span", {}, `Changes may be missing here, because ${reason}.`));
    }

    /** Following begins at the present, and not where it has ended. */
    begin() {
        if (this.hasBegun) this.markGap(this.token === api.me.token ? "the page could not follow them for a while" : "the login has changed");
        Object.assign(this, { hasBegun: true, token: api.me.token });
    }

    describe() {
        return (this.count === 0 ? `Waiting for changes below ${this.path} …`
            : `${plural(this.count, "change")} since this view was opened${this.count > ROWS_MAX ? `, the last ${ROWS_MAX} are shown` : ""}.`)
            + (this.gaps > 0 ? ` The list has ${plural(this.gaps, "gap")}.` : "");
    }
}

let log = null;
let restart = () => {}; // the open view

api.onLogin(() => { // what a user could read does not stay after that user's logout
    if (log === null || log.token === null || api.me.token !== null || api.me.ended) return;
    log = new Log(log.path);
    restart();
});

/** Add the changes since the last call to LOG. */
async function readFeed(get, log) {
    let after = log.token === api.me.token ? log.after : null;
    let isNew = after === null;
    if (isNew || log.isInterrupted) {
        const { server } = await get("overview");
        if (!server.serving) throw new api.Refusal(503, "this server is looking for a leader");
        isNew ||= BigInt(server.zxid) < BigInt(after); // the server has returned with older data
        if (isNew) after = server.zxid;
    }
    log.isInterrupted = true;
    for (let pages = 0; pages < PAGES_MAX; pages++) {
        const page = await get("history", { path: log.path, after, subtree: "1" });
        if (isNew) log.begin();
        else if (page.skipped) log.markGap("this server's log lacks them");
        isNew = false;
        for (const change of page.changes)
            if (change.op === "setACL" && change.withheld) log.markGap("the server withholds them, or does not know them");
            else log.add({ ...change, type: types[change.op] });
        after = log.after = page.next;
        log.isInterrupted = !page.end;
        if (page.end) return;
    }
    log.markGap("there were too many to read");
    log.after = null;
}

export function open(main, path) {
    const { form, input } = pathForm("changes", "Follow");
    const state = h("p", { role: "status" });
    const scope = h("p", { class: "partial faint" });
    const list = h("div", {});
    let source = null;
    let outage = null; // keeps the view stale until another source follows
    const show = () => {
        outage = null;
        state.textContent = log.describe();
    };
    main.append(h("h1", {}, "Changes as they happen"), h("section", { class: "card" }, form, state, scope, list));

    /** OMITTED is what this way of following leaves out for a user who is not the superuser. */
    function use(omitted, options) {
        const showAll = () => {
            const note = sentence(`This list leaves out ${omitted}. To see all changes, ${api.me.superuser_help}`);
            fill(scope, [omitted, api.me.superuser], () => (api.me.superuser ? [] : note));
            show();
        };
        source?.close();
        source = Object.assign(loader.source({ show: showAll, ...options }), outage);
        source.reload();
    }

    function useFeed() {
        use("znodes that you may not read", {
            everyMs: FEED_EVERY_MS, read: ({ get }) => readFeed(get, log),
            fail: (refusal) => (refusal.isTransient ? state.replaceChildren(sentence(refusal.message)) : useWatch()),
        });
    }

    /** The loader calls `read` again after an interruption, a login and a logout. */
    function useWatch() {
        const { token } = api.me;
        const change = (event) => {
            log.add(event);
            show();
        };
        const ended = (failure) => {
            outage = { failure, readAt: (source.readAt = Date.now()) };
            source.isPaused = failure.status === 429; // a retry would displace another tab
            source.interrupt(failure);
            log.markGap(source.isPaused ? "newer tabs follow changes" : "the page could not follow them for a while");
            state.textContent = log.describe();
        };
        let hasOpened = false;
        use("changes of ACLs, and znodes that you may not read", {
            isLive: true,
            read: async ({ get, signal }) => {
                if (hasOpened || api.me.token !== token) {
                    useFeed(); // it may be readable now
                    return;
                }
                try {
                    await api.stream("live", { path }, { change }, { signal, ended });
                } catch (refusal) {
                    await get("children", { path, limit: 1 }); // EventSource does not tell why it failed
                    throw refusal;
                }
                hasOpened = true;
                log.after = null;
                log.begin();
            },
            fail: (refusal) => {
                state.replaceChildren(sentence(refusal.message));
                if (!refusal.isTransient) source.interrupt(refusal);
            },
        });
    }

    restart = () => {
        if (log?.path !== path) log = new Log(path);
        input.value = path;
        state.textContent = "Connecting …";
        list.replaceChildren(log.rows);
        useFeed();
    };
    restart();
    return { move: (next) => { path = next; restart(); }, close: () => { restart = () => {}; } };
}
