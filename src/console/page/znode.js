// znode.js -- shows one znode: value as text, JSON or hex, stat, ACL, who watches it; and changes it where that is allowed.
import { h, fill, number, bytes, date, span, treeLink, viewLink, watched } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import { changeButton, denialNote, field, openForm, openLogin, sentence } from "./dialogs.js";
import { aclList, canNameMe, editAcl } from "./acl.js";
import { editor } from "./editor.js";
import { SHOWN_MAX, decode, hexOf, jsonOf, textOf } from "./values.js";

const EVERY_MS = 3000;

// ---- the value ----

/** CHOICE.form keeps the form that the user has chosen when the value changes. */
function valuePart(znode, choice) {
    if (znode.data === null || znode.data === "") return h("p", { class: "empty" }, znode.data === null ? "No data (null)" : "No data (0 bytes)");
    const value = decode(znode.data);
    const shown = value.slice(0, SHOWN_MAX);
    const text = textOf(value);
    const json = jsonOf(text);
    const forms = { Text: text === null ? null : new TextDecoder("utf-8", { ignoreBOM: true }).decode(shown, { stream: true }), JSON: json, Hex: hexOf(shown) };
    const output = h("pre", { class: "value", tabindex: "0", "aria-label": "Value" });
    const buttons = Object.entries(forms).map(([name, content]) => h("button", {
        type: "button", "aria-pressed": "false", disabled: content === null, title: content === null ? `The value is not ${name === "JSON" ? "JSON, or too long" : "text"}` : null,
        onclick: () => press(choice.form = name),
    }, name));
    const press = (name) => {
        for (const button of buttons) button.setAttribute("aria-pressed", String(button.textContent === name));
        output.textContent = forms[name].replaceAll("\r", "␍");
        output.classList.toggle("hex", name === "Hex");
    };
    press([choice.form, "JSON", "Text", "Hex"].find((name) => typeof forms[name] === "string"));
    return h("div", {}, h("div", { class: "forms", role: "group", "aria-label": "Show the value as" }, buttons,
        h("small", {}, bytes(value.length), value.length > SHOWN_MAX ? `, the first ${bytes(SHOWN_MAX)} are shown` : "")), output);
}

// ---- what is known about it ----

function statPart({ stat, kind, ttl_ms: ttl }) {
    const owner = stat.ephemeralOwner;
    const rows = [
        ["Changed", date(stat.mtime), `${stat.mzxid} · version ${stat.version}`],
        ["Created", date(stat.ctime), stat.czxid],
        ["Children", number(stat.numChildren), `${stat.pzxid} · version ${stat.cversion}`],
        ["Kind", kind === "ttl" ? "with a time to live" : kind || "unknown",
            kind === "ttl" ? (ttl < 1000 ? `${ttl} ms` : span(ttl)) : owner !== "0x0" ? h("a", { href: `#/sessions/${owner}` }, `session ${owner}`) : ""],
    ];
    return h("dl", { class: "stat" }, rows.map(([name, value, more]) => h("div", {}, h("dt", {}, name), h("dd", {}, value, " ", h("small", {}, more)))));
}

function aclPart(znode) {
    if (znode.acl === null) return h("p", {}, "You have no permission to read it.");
    return h("div", {}, aclList(znode.acl),
        znode.rule ? [h("p", {}, "A request also needs this subtree rule:"), h("pre", { class: "value", "aria-label": "Subtree rule" }, znode.rule)] : null,
        changeButton("write", "Edit the ACL", () => editAcl(znode)));
}

function watcherPart({ watchers, more, error }) {
    if (error) return h("p", {}, sentence(error));
    if (watchers.length === 0) return h("p", {}, "Nobody who is connected to this server.");
    return h("ul", { class: "plain" }, watchers.map((one) => h("li", {}, h("a", { href: `#/sessions/${one.session}` }, one.session), ` from ${one.address}: `,
        watched(one))), more ? h("li", {}, "and more") : null);
}

// ---- changes ----

const isSame = (a, b) => a.length === b.length && a.every((byte, i) => byte === b[i]);

/** After a conflict or a lost response, the dialog keeps the text and shows the value that the znode has now. Saving
 * again replaces that one. */
function edit(znode) {
    const { fields, read } = editor(decode(znode.data ?? ""));
    const wasNull = znode.data === null;
    const other = h("div", { class: "other" });
    const label = () => `Save version ${znode.stat.version + 1}`;
    const button = openForm(`Change ${znode.path}`, [fields, other], label(), async () => {
        const value = read();
        try {
            await api.put("znode", { ...api.unchanged(znode), null: wasNull && value.length === 0 ? "1" : "" }, value);
        } catch (refusal) {
            const now = refusal.status === 409 || refusal.isTransient ? await api.get("znode", { path: znode.path }).catch(() => null) : null;
            if (now === null) throw refusal;
            if (now.stat.mzxid === znode.stat.mzxid) throw new Error(`${refusal.message}. So far, the znode is unchanged`);
            const hasText = isSame(decode(now.data || ""), value);
            znode = now;
            button.textContent = label();
            other.replaceChildren(h("h3", {}, `Its value now, changed at ${date(now.stat.mtime)}`), valuePart(now, { form: "Text" }));
            throw new Error(hasText ? `${refusal.isTransient ? refusal.message + ". But the" : "The"} znode now has your text, so there is nothing left to save`
                : `${refusal.message}. Saving again replaces the value that it has now`);
        }
    });
}

function create(znode) {
    const { fields, read } = editor();
    openForm(`New child of ${znode.path}`, [field("Name", h("input", { name: "name", required: true, pattern: "[^\\/]+", spellcheck: "false", autocapitalize: "none" })), fields,
        h("label", { class: "check" }, h("input", { type: "checkbox", name: "private", disabled: !canNameMe() }), "Only I may read and change it"),
        canNameMe() ? null : h("small", {}, "No ACL can name this login. Create the znode without its value, and edit its ACL first.")],
    "Create", async (data) => {
        const path = (znode.path === "/" ? "" : znode.path) + "/" + data.get("name");
        await api.post("znode", { path, private: data.get("private") ? "1" : "" }, read());
        location.hash = treeLink(path);
    });
}

/** ZNODE has no `stat` if the user may not read it. */
function drop(znode) {
    const size = znode.stat ? `Its value has ${bytes(znode.stat.dataLength)}.` : "You may not read it, so it is deleted whatever its value is.";
    openForm(`Delete ${znode.path}?`, h("p", {}, `${size} It can be restored only while it is in the logs.`), "Delete", async () => {
        await api.remove("znode", znode.stat ? api.unchanged(znode) : { path: znode.path, version: "any" });
        const parent = znode.path.slice(0, znode.path.lastIndexOf("/")) || "/";
        location.hash = treeLink(parent);
    }, { danger: true });
}

function actions(znode) {
    const isReadable = znode.data !== undefined;
    return [h("div", { class: "buttons" }, isReadable && changeButton("write", "Change", () => edit(znode)),
        changeButton("write", "New child", () => create(znode)),
        znode.path !== "/" && changeButton("write", "Delete", () => drop(znode), { class: "danger" })), denialNote("write", "Editing")];
}

// ---- all together ----

function title(path) {
    const names = path.split("/").filter((name) => name !== "");
    return h("h1", { class: "path" }, h("a", { href: "#/tree/" }, "/"), names.map((name, i) => [i > 0 ? "/" : null,
        i === names.length - 1 ? h("span", {}, name) : h("a", { href: treeLink("/" + names.slice(0, i + 1).join("/")) }, name)]));
}

function links(path) {
    return h("p", { class: "links" }, [["history", "History"], ["sizes", "Sizes"], ["locks", "Locks"], ["changes", "Follow changes"]].map(
        ([view, words]) => h("a", { href: viewLink(view, path) }, words)));
}

function failurePart(path, refusal) {
    return [h("p", { class: "error" }, sentence(refusal.message)),
        refusal.status === 403 && !api.me.refusal ? actions(refusal.znode ?? { path }) : null,
        refusal.znode ? [h("h2", {}, "Permissions"), aclPart(refusal.znode)] : null,
        refusal.status === 404 ? h("p", {}, h("a", { href: viewLink("history", path) }, "Check its history")) : null,
        refusal.status === 401 ? h("button", { type: "button", class: "main", onclick: () => api.refreshMe().then(openLogin) }, "Log in") : null,
        refusal.status === 403 && !api.me.login && !api.me.refusal ? h("p", {}, "This browser is known to the server by its address only.") : null];
}

/** Read the znode PATH. If only its ACL may be read, the refusal has that in `znode`. */
async function readZnode(get, path) {
    try {
        return await get("znode", { path });
    } catch (refusal) {
        if (refusal.status === 403) refusal.znode = await get("znode", { path, acl: "1" }).catch(() => null);
        throw refusal;
    }
}

/** Show the znode at PATH in ELEMENT, and return its source (loader.js). Each part is redrawn only when it changes, so
 * a long value keeps its scroll position. A dialog keeps the znode with which it was opened. */
export function openZnode(element, path) {
    const [body, buttons, value, stat, acl, watchers] = Array.from({ length: 6 }, () => h("div", {}));
    const choice = { form: null };
    element.replaceChildren(title(path), body);
    const source = loader.source({
        element, everyMs: EVERY_MS,
        read: async ({ get }) => [await readZnode(get, path), await get("watchers", { path }).catch((refusal) => ({ error: refusal.message }))],
        show: ([znode, watching]) => {
            fill(body, null, () => [buttons, value, stat, h("h2", {}, "Permissions"), acl, h("h2", {}, "Watchers"), watchers, links(path)]);
            fill(buttons, [znode.stat, api.me.denials], () => actions(znode));
            fill(value, znode.data, () => valuePart(znode, choice));
            fill(stat, [znode.stat, znode.kind], () => statPart(znode));
            fill(acl, [znode.acl, znode.rule, znode.stat, api.me.denials], () => aclPart(znode));
            fill(watchers, watching, () => watcherPart(watching));
        },
        fail: (refusal) => fill(body, [refusal.message, refusal.znode, api.me.login, api.me.denials], () => failurePart(path, refusal)),
    });
    source.reload();
    return source;
}
