// restore.js -- shows what bringing back a value or a subtree would change, and then does it.
import { h, bytes, date, number, plural, short } from "./dom.js";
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
    }, { onlyReads: true }).click();
}

// ---- one value ----

/** Give the znode at PATH the value DATA, in base64, again; then call DONE(message). */
export function restoreValue(path, data, done) {
    const title = ["Restore a value of ", short(path)];
    prepare(title, async (isWanted) => {
        const znode = await api.get("znode", { path });
        if (!isWanted()) return;
        if (znode.data === data) {
            tell(title, "It has this value.");
            return;
        }
        openForm(title, [h("p", {}, `Version ${znode.stat.version} would change like this:`), diff(znode.data, data, 200)], "Restore", async () => {
            await api.put("znode", { ...api.unchanged(znode), null: data === null ? "1" : "" }, decode(data ?? ""));
            done(`The value of ${path} was restored.`);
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

/** The changes of PREVIEW that it has no details of. */
function otherItems({ total, changes, other_paths: paths }) {
    const left = total - changes.length;
    if (left === 0) return null;
    return h("li", {}, h("details", {}, h("summary", {}, `and ${number(left)} more`),
        h("pre", { class: "value" }, paths.join("\n"), left > paths.length ? `\nand ${number(left - paths.length)} that are not named` : null)));
}

const whenOf = (scope, preview) => scope.when ?? (preview.time ? `at ${date(preview.time)}` : "after that transaction");
const scopeOf = ({ path, only }) => (only ? `only ${path}` : `${path} and all below it`);

function summary(scope, preview) {
    return [h("p", { class: "name" }, `Restores ${scopeOf(scope)} to its state ${whenOf(scope, preview)}.`),
        h("p", {}, `As of zxid ${preview.at}: ${number(preview.missing)} to create, ${number(preview.other_data)} with other data, `
        + `${number(preview.other_acl)} with another ACL. Newer znodes are kept.`,
    preview.ephemerals > 0 ? ` ${plural(preview.ephemerals, "ephemeral znode is", "ephemeral znodes are")} not restored.` : null),
    preview.low_counters > 0 ? h("p", { class: "note" }, `${plural(preview.low_counters, "znode has", "znodes have")} a sequence counter too high to restore: `
        + "the next sequential child gets a lower number than before.") : null];
}

async function showPreview(scope, at, done, isWanted) {
    const title = ["Restore ", short(scope.path)];
    const query = { path: scope.path, only: scope.only ? "1" : "" };
    const preview = await api.preview("restore", { ...query, at }, { timeoutMs: api.SCAN_TIMEOUT_MS });
    if (!isWanted()) return;
    if (preview.total === 0) {
        tell(title, "It is as it was then, apart from ephemeral znodes and newer ones.");
        return;
    }
    const again = h("button", { type: "button", hidden: true, onclick: () => restoreSubtree({ ...scope, when: whenOf(scope, preview) }, preview.at, done) }, "Preview again");
    const partial = preview.before_deletion ? h("p", { class: "note" }, "That time lies inside a deletion, so some znodes were already gone. ",
        h("button", { type: "button", onclick: () => restoreSubtree({ ...scope, when: "before that deletion" }, preview.before_deletion, done) }, "Preview the state before it")) : null;
    openForm(title, [summary(scope, preview), partial, h("ol", { class: "past", tabindex: "0", "aria-label": "What would change" }, preview.changes.map(item),
        otherItems(preview)), again], "Restore", async () => {
        try {
            await api.post("restore", { ...query, at: preview.at, confirm: preview.preview }, undefined, { timeoutMs: api.SCAN_TIMEOUT_MS });
        } catch (refusal) {
            again.hidden = false;
            throw refusal;
        }
        done(`Restored ${scopeOf(scope)}: ${plural(preview.total, "znode")} changed.`);
    }, { wide: true });
}

/** Make SCOPE what it was after the zxid AT; then call DONE(message). SCOPE has `path`, `only` to leave out the znodes
 * below it, and optionally `when`, the words for that moment. */
export function restoreSubtree(scope, at, done) {
    prepare(["Restore ", short(scope.path)], (isWanted) => showPreview(scope, at, done, isWanted));
}

/** The moment that the user has typed, in a form that does not depend on the server's time zone. */
function withZone(text) {
    const [, day, hour, minute, second = "00"] = text.match(/^(?:(\d{4}-\d\d-\d\d)[ T]+)?(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?$/) ?? [];
    if (hour === undefined) {
        if (/^(0x[0-9a-f]+|@?\d{9,}|now|-.*|.* ago)$|:\d\d.*(z|utc|gmt|[+-]\d\d?(:?\d\d)?)$/i.test(text)) return text;
        throw new Error(`Write the time with its zone, such as ${date(Date.now())}`);
    }
    const at = new Date(`${day ?? date(Date.now()).slice(0, 10)}T${hour.padStart(2, "0")}:${minute}:${second}`);
    if (Number.isNaN(at.getTime()) || (day !== undefined && !date(at).startsWith(day))) throw new Error("There is no such time");
    if (day === undefined && at > Date.now()) at.setDate(at.getDate() - 1);
    return at.toISOString();
}

/** The same for a moment that is asked for. */
export function restoreMoment(scope, done) {
    const input = h("input", { name: "at", required: true, spellcheck: "false", autocapitalize: "none" });
    openForm(["Restore ", short(scope.path)], field("Point in time", input,
        `Such as -10m, a zxid, or ${date(Date.now())}. A time without a zone is in that of this browser. Nothing is written before a preview.`),
    "Preview", (data) => showPreview(scope, withZone(data.get("at").trim()), done, () => input.closest("dialog")?.open), { onlyReads: true });
}
