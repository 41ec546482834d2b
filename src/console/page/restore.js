// restore.js -- shows what bringing back a value or a subtree would change, and then does it.
import { h, bytes, number, plural, short } from "./dom.js";
import * as api from "./api.js";
import { aclLines } from "./acl.js";
import { field, openForm } from "./dialogs.js";
import { diff, diffLines } from "./diff.js";
import { decode } from "./values.js";

function tell(title, text) {
    openForm(title, h("p", {}, text), "Close", () => {});
}

/** Open a dialog at once, and let WORK replace it; a refusal is shown in it. */
function prepare(title, work) {
    const state = h("p", { role: "status" });
    openForm(title, state, "Preview", async () => {
        state.textContent = "Comparing with the current state …";
        try {
            await work(() => state.closest("dialog")?.open);
        } finally {
            state.textContent = "";
        }
    }).click();
}

// ---- one value ----

/** Give the znode at PATH the value DATA, in base64, again; then call DONE. */
export function restoreValue(path, data, done) {
    const title = ["Restore a value of ", short(path)];
    prepare(title, async (isWanted) => {
        const znode = await api.get("znode", { path });
        if (!isWanted()) return;
        if ((znode.data || "") === (data || "")) {
            tell(title, "It has this value.");
            return;
        }
        openForm(title, [h("p", {}, `Version ${znode.stat.version} would change like this:`), diff(znode.data, data, 200)], "Restore", async () => {
            await api.put("znode", api.unchanged(znode), decode(data || ""));
            done();
        }, { wide: true });
    });
}

// ---- a subtree ----

function valuePart({ value, present_value: present }) {
    if (!value) return null;
    if (value.data !== undefined && (!present || present.data !== undefined)) return diff(present?.data, value.data, 8);
    return h("p", { class: "by" }, present ? `${bytes(value.bytes)} in place of ${bytes(present.bytes)}` : bytes(value.bytes), ", too long to be shown here.");
}

function aclPart({ acl, present_acl: present, create }) {
    if (!acl) return null;
    const lines = aclLines(acl);
    if (create) return lines.join() === "anyone may do everything" ? null : h("p", { class: "by" }, short(lines.join("; "), 200));
    const now = aclLines(present || []);
    return now.join() === lines.join() ? h("p", { class: "by" }, "The passwords in its ACL are restored too.") : diffLines(now, lines, 8);
}

function item(change) {
    return h("li", { class: change.create ? "create" : "setData" },
        h("div", { class: "head" }, h("span", { class: "tag" }, change.create ? "create" : "change"), h("code", { class: "name" }, short(change.path))),
        valuePart(change), aclPart(change),
        change.next_sequence === undefined ? null : h("p", { class: "by" }, `Its next sequential child gets the number ${change.next_sequence}.`));
}

function summary(preview) {
    return [h("p", {}, `As of zxid ${preview.at}: ${number(preview.missing)} to create, ${number(preview.other_data)} with other data, `
        + `${number(preview.other_acl)} with another ACL. Newer znodes are kept.`,
    preview.ephemerals > 0 ? ` ${plural(preview.ephemerals, "ephemeral znode is", "ephemeral znodes are")} not restored.` : null),
    preview.low_counters > 0 ? h("p", { class: "note" }, `${plural(preview.low_counters, "znode has", "znodes have")} a sequence counter too high to restore: `
        + "the next sequential child gets a lower number than before.") : null];
}

async function showPreview(path, at, done, isWanted) {
    const title = ["Restore ", short(path)];
    const preview = await api.preview("restore", { path, at }, { timeoutMs: api.SCAN_TIMEOUT_MS });
    if (!isWanted()) return;
    if (preview.total === 0) {
        tell(title, "It is as it was then, apart from ephemeral znodes and newer ones.");
        return;
    }
    const again = h("button", { type: "button", hidden: true, onclick: () => restoreSubtree(path, preview.at, done) }, "Preview again");
    const left = preview.total - preview.changes.length;
    const partial = preview.before_deletion ? h("p", { class: "note" }, "That time lies inside a deletion, so some znodes were already gone. ",
        h("button", { type: "button", onclick: () => restoreSubtree(path, preview.before_deletion, done) }, "Preview the state before it")) : null;
    openForm(title, [summary(preview), partial, h("ol", { class: "past", tabindex: "0", "aria-label": "What would change" }, preview.changes.map(item),
        left > 0 ? h("li", { class: "empty" }, `and ${number(left)} more`) : null), again], "Restore", async () => {
        try {
            await api.post("restore", { path, at: preview.at, confirm: preview.preview }, undefined, { timeoutMs: api.SCAN_TIMEOUT_MS });
        } catch (refusal) {
            again.hidden = false;
            throw refusal;
        }
        done();
    }, { wide: true });
}

/** Make PATH and all below it what they were after the zxid AT; then call DONE. */
export function restoreSubtree(path, at, done) {
    prepare(["Restore ", short(path)], (isWanted) => showPreview(path, at, done, isWanted));
}

/** The same for a moment that is asked for. */
export function restoreMoment(path, done) {
    const input = h("input", { name: "at", required: true, spellcheck: "false", autocapitalize: "none" });
    openForm(["Restore ", short(path)], field("Point in time", input,
        "Such as -10m, a zxid, or 2026-12-24 02:40 in the server's time zone. Nothing is written before a preview."),
    "Preview", (data) => showPreview(path, data.get("at"), done, () => input.closest("dialog")?.open));
}
