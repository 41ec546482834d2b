// history.js -- shows what has happened to a znode and below it, the newest change first, with differences.
//
// The server tells the oldest change first, and new values only. So the end of the log is read and its last rows are kept.
// If these are too few, the reading starts again further back. One transaction can fill many pages, so a page ends at a
// position: a zxid, and the `place` of a change in that transaction.
import { h, date, number, pathForm, pathLink, plural, short } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import { changeButton, denialNote, openLogin, sentence } from "./dialogs.js";
import { diff } from "./diff.js";
import { restoreMoment, restoreSubtree, restoreValue } from "./restore.js";

const ROWS_MAX = 100;
const VALUES_BYTES_MAX = 64000000; // that are remembered as the old ones
const RUN_GAP_MS = 5000; // deletes of one session that follow each other this closely are one row
const RUN_PATHS_MAX = 5;
const STEPS_BACK = [1n, 8n, 64n, 512n, 4096n, 32768n].map((factor) => factor * 2000n); // in transactions
const ZXID_MAX = 2n ** 63n - 1n;
const hex = (zxid) => "0x" + zxid.toString(16);
const COUNTER = "/paddock-counter"; // a restore creates and deletes this child to raise the sequence counter of its parent
const words = { create: "created", delete: "deleted", setData: "changed", setACL: "new ACL", counter: "counter" };

/** The lowest znode that is at or above both paths. */
function commonAncestor(a, b) {
    while (a !== "/" && b !== a && !b.startsWith(a + "/")) a = a.slice(0, a.lastIndexOf("/")) || "/";
    return a;
}

function isBefore(a, b) {
    return a.zxid === b.zxid ? a.place < b.place : BigInt(a.zxid) < BigInt(b.zxid);
}

/** Collects rows from changes: each is a change with `old`, the value before it if that is known. */
class Story {
    rows = [];
    count = 0;
    hasOlder = false;
    isPartial = false; // the log has changes before those that were read
    znodes = new Map(); // by path: {data, ephemeral}
    bytes = 0;

    forget() {
        this.znodes.clear();
        this.bytes = 0;
    }

    remember(change, known) {
        const size = (znode) => (znode ? change.path.length + (znode.data?.length || 0) + 100 : 0);
        const znode = change.op === "delete" ? null : { data: change.data, ephemeral: change.ephemeral };
        if (change.op === "setACL") {
            if (change.withheld) this.forget(); // it stands for changes that are not told
            return;
        }
        this.bytes += size(znode) - size(known);
        if (this.bytes > VALUES_BYTES_MAX) this.forget();
        else if (znode) this.znodes.set(change.path, znode);
        else this.znodes.delete(change.path);
    }

    add(change) {
        const known = this.znodes.get(change.path);
        const last = this.rows.at(-1);
        const row = { ...change, old: known?.data, ephemeral: change.ephemeral ?? known?.ephemeral, count: 1, paths: [change.path], until: change.time };
        this.count++;
        this.remember(row, known);
        if (row.path.endsWith(COUNTER) && ["create", "delete"].includes(row.op) && !row.data && !row.old) {
            Object.assign(row, { op: "counter", path: row.path.slice(0, -COUNTER.length) || "/" });
            if (last?.op === "counter" && last.path === row.path && last.session === row.session) {
                Object.assign(last, { until: row.time, count: last.count + 1 });
                return;
            }
        }
        if (row.op === "delete" && last?.op === "delete" && last.session === row.session && row.time - last.until < RUN_GAP_MS) {
            Object.assign(last, { path: commonAncestor(last.path, row.path), until: row.time, count: last.count + 1, ephemeral: last.ephemeral && row.ephemeral,
                paths: [row.path, ...last.paths.slice(0, RUN_PATHS_MAX - 1)] });
            return;
        }
        this.rows.push(row);
        if (this.rows.length > ROWS_MAX) {
            this.rows.shift();
            this.hasOlder = true;
        }
    }
}

function isNotice(row) {
    return row.op === "setACL" && row.withheld;
}

function content(row) {
    if (isNotice(row) && row.session !== "0x0") return h("p", { class: "by" }, `Session ${row.session} was closed. Deletes of its ephemerals may be missing here.`);
    if (isNotice(row)) return h("p", { class: "by" }, "Changes are withheld here: the server cannot tell whether their ACLs let you read them.");
    if (row.op === "counter") return h("p", { class: "by" }, `${plural(row.count, "change")} of its child ${COUNTER.slice(1)} raised its sequence counter.`);
    if (row.count > 1) return h("ul", { class: "plain" }, row.paths.filter((path) => path !== row.path).map((path) => h("li", {}, pathLink(path, "history"))),
        row.count > row.paths.length ? h("li", { class: "empty" }, `and ${number(row.count - row.paths.length)} more`) : null);
    if (row.withheld) return h("p", { class: "by" }, "The value is withheld: an ACL has hidden it from you, or may have.");
    if (row.op === "setACL") return h("p", { class: "by" }, "“Restore to before this” previews the earlier ACL beside the current one.");
    if (row.op === "delete" && row.old === undefined) return null;
    return [diff(row.old, row.data), row.op === "setData" && row.old === undefined ? h("p", { class: "by" }, "The previous value is unknown.") : null];
}

/** The row has several deleted subtrees, and its path is only their common ancestor. */
function isBelow(row) {
    return row.op === "delete" && row.paths[0] !== row.path;
}

const zxidBefore = (row) => hex(BigInt(row.zxid) - 1n);

/** A restore covers its row: the subtree of a deletion, or else one znode. A common ancestor would cover more. */
function buttons(row, story, reload) {
    if (row.ephemeral || row.op === "counter" || isNotice(row) || isBelow(row)) return null;
    const present = story.znodes.get(row.path);
    const isValueOld = row.data !== undefined && (story.isCut || (present && present.data !== row.data));
    const scope = { path: row.path, only: story.only || row.op !== "delete", when: `before the change at ${date(row.time)}` };
    return [isValueOld ? changeButton("write", "Restore this value", () => restoreValue(row.path, row.data, reload)) : null,
        row.op === "create" ? null : changeButton("superuser", "Restore to before this", () => restoreSubtree(scope, zxidBefore(row), reload))];
}

function item(row, story, reload) {
    const facts = [date(row.time), `zxid ${row.zxid}`, row.op === "setData" && `version ${row.version}`, row.ephemeral && "ephemeral",
        !isNotice(row) && (row.session === "0x0" ? "by the server" : `session ${row.session}`)];
    row.client = h("span", {});
    return h("li", { class: row.op },
        h("div", { class: "head" }, h("span", { class: "tag" }, isNotice(row) ? "withheld" : row.op === "delete" && row.count > 1 ? `${number(row.count)} deleted` : words[row.op]),
            isBelow(row) ? "below" : null,
            pathLink(row.path, "history"), buttons(row, story, reload)),
        h("p", { class: "by" }, row.client, facts.filter(Boolean).join(" · ")), content(row),
        isBelow(row) && !row.ephemeral ? h("p", { class: "by" }, `To restore one of them, open its path. To restore all, open ${row.path}, and use “Restore to a time” with ${zxidBefore(row)}.`) : null);
}

/** Add to ROWS who has made them; returns what is to be said of that. */
async function nameClients(rows, get) {
    const made = rows.filter((row) => row.session !== "0x0");
    if (made.length === 0) return "";
    try {
        const { writers, missing } = await get("writers", { changes: made.map((row) => `${row.session}@${row.zxid}`).join(",") });
        writers.forEach((writer, i) => writer && made[i].client.append(
            h("b", {}, writer.identity ? [short(writer.identity, 60), " from "] : null, writer.address), " · "));
        return writers.includes(null) ? missing.map((one) => ` Clients of server ${one.server} may be unnamed: ${one.reason}.`).join("") : "";
    } catch (refusal) {
        return refusal.status === 403 ? " Addresses and identities are shown to the superuser." : "";
    }
}

export function open(main, path) {
    const only = h("input", { type: "checkbox", onchange: () => load() });
    const { form, input } = pathForm("history", "Show", h("label", { class: "check" }, only, "Only this znode"));
    const state = h("p", { role: "status" });
    const result = h("p", { class: "note", role: "status" });
    const actions = h("div", { class: "buttons" });
    const list = h("ol", { class: "past", "aria-label": "Changes" });
    const more = h("div", { class: "buttons" });
    let current = null; // the story that was read last
    main.append(h("h1", {}, "History"), h("section", { class: "card" }, form, result, state, actions, list, more));

    /** Read the changes after the zxid START and before the position UNTIL into STORY. */
    async function read(story, start, until) {
        let previous = null;
        story.isPartial = start > 0n;
        for (let after = hex(start), isAtEnd = false; !isAtEnd && !story.isCut;) {
            const page = await story.get("history", { path, after, subtree: story.only ? "" : "1" });
            if (page.skipped) story.forget();
            story.skipped = page.skipped || story.skipped;
            for (const change of page.changes) {
                change.place = change.zxid === previous?.zxid ? previous.place + 1 : 0;
                previous = change;
                if (until !== null && !isBefore(change, until)) story.isCut = true;
                else story.add(change);
            }
            after = page.next;
            isAtEnd = page.end;
            state.textContent = `Reading the log: ${plural(story.count, "change")} up to zxid ${after} …`;
        }
    }

    /** The last zxid up to ZXID that the log has, or 0. */
    async function search({ get }, zxid) {
        return zxid > 0n ? BigInt((await get("history", { path, after: hex(zxid), search: "1" })).next) : 0n;
    }

    /** Read enough changes before UNTIL into STORY to fill the page. */
    async function readLast(story, until) {
        let start = until === null ? await search(story, ZXID_MAX) : BigInt(until.zxid);
        for (const step of STEPS_BACK) {
            start = await search(story, start - step);
            if (start === 0n) break;
            await read(story, start, until);
            if (story.hasOlder || story.isStopped) return;
            Object.assign(story, new Story(), { isCut: false, skipped: undefined });
        }
        await read(story, 0n, until);
    }

    function describe(story) {
        return (story.isPartial && story.hasOlder ? "At least " : "") + (story.count === 0 ? "The log has no change here that you may read" : plural(story.count, "change"))
            + (story.isCut && story.count > 0 ? ` up to ${date(story.rows.at(-1).until)}` : "")
            + (story.hasOlder ? ", of which the last ones are shown." : ".")
            + (story.skipped ? ` The log of this server begins after zxid ${story.skipped}. The console of another server may have older changes.` : "");
    }

    function show(story) {
        const rows = [...story.rows].reverse();
        const button = (text, onclick) => h("button", { type: "button", onclick }, text);
        list.replaceChildren(...rows.map((row) => item(row, story, restored)));
        actions.replaceChildren(...[changeButton("superuser", "Restore to a time …", () => restoreMoment({ path, only: story.only }, restored)),
            story.isCut && button("Show the newest", () => load()), denialNote("superuser", "Restoring")].filter(Boolean));
        more.replaceChildren(...(story.hasOlder ? [button("Show older", () => load(rows.at(-1)))] : []));
        state.textContent = describe(story);
        nameClients(rows, story.get).then((note) => current === story && state.append(note));
    }

    const source = loader.source({
        show, timeoutMs: api.SCAN_TIMEOUT_MS,
        read: async ({ get, argument: until = null }) => {
            const story = Object.assign(new Story(), { get, only: only.checked });
            current = story;
            state.textContent = "Reading the log …";
            actions.replaceChildren(h("button", { type: "button", onclick: () => { story.isCut = story.isStopped = true; } }, "Stop"));
            await readLast(story, until);
            return story;
        },
        fail: (refusal) => {
            clear();
            state.replaceChildren(h("span", { class: "error" }, sentence(refusal.message)));
            actions.replaceChildren(...([401, 403].includes(refusal.status) ? [h("button", { type: "button", class: "main", onclick: openLogin }, "Log in")] : []));
        },
        clear,
    });

    function clear() {
        list.replaceChildren();
        more.replaceChildren();
    }

    function restored(message) {
        load();
        result.append(h("span", {}, message));
    }

    function load(until) {
        if (actions.contains(document.activeElement) || more.contains(document.activeElement)) main.focus({ preventScroll: true });
        result.replaceChildren();
        input.value = path;
        source.restart(until);
    }

    load();
    return { move: (next) => { path = next; load(); } };
}
