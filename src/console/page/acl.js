// acl.js -- says what an ACL allows, and edits one.
import { h, short } from "./dom.js";
import * as api from "./api.js";
import { openForm } from "./dialogs.js";

const permissions = { r: "read", w: "write", c: "create", d: "delete", a: "admin" };
// The name in the list, and an example of an id; null: there is nothing to type.
const schemes = {
    world: ["anyone", null], auth: ["my login", null], digest: ["digest", "USER:HASH"], sasl: ["sasl", "USER"],
    x509: ["x509", "CN=alice,O=Example"], ip: ["ip", "10.0.4.0/24"],
};

function mayWords(entry) {
    return " may " + (entry.permissions.length === 5 ? "do everything" : [...entry.permissions].map((letter) => permissions[letter]).join(", ") || "do nothing");
}

/** A line of text for each entry of ACL. */
export function aclLines(acl) {
    return acl.map((entry) => (entry.scheme === "world" ? "anyone" : `${entry.scheme}:${entry.id}`) + mayWords(entry));
}

export function aclList(acl) {
    return h("ul", { class: "plain" }, acl.map((entry) => h("li", {},
        entry.scheme === "world" ? "anyone" : h("code", {}, short(`${entry.scheme}:${entry.id}`, 200)), mayWords(entry))));
}

/** The fields of ENTRY; `read()` of the element gives what they say. */
function entryFields(entry, changed) {
    const offered = { ...schemes, ...(Object.hasOwn(schemes, entry.scheme) ? {} : { [entry.scheme]: [entry.scheme, ""] }) };
    const scheme = h("select", { "aria-label": "Scheme" }, Object.entries(offered).map(([value, [name]]) => h("option", { value, selected: value === entry.scheme }, name)));
    const id = h("input", { type: "text", "aria-label": "Id", required: true, spellcheck: "false", autocapitalize: "none" });
    const boxes = Object.keys(permissions).map((letter) => h("input", { type: "checkbox", value: letter, checked: entry.permissions.includes(letter) }));
    const element = h("fieldset", { class: "entry", "aria-label": "Entry" }, scheme, id,
        h("button", { type: "button", onclick: () => { element.remove(); changed(); } }, "Remove"),
        h("div", { class: "rights" }, boxes.map((box) => h("label", { class: "check" }, box, permissions[box.value]))));
    const fit = () => {
        const example = offered[scheme.value][1];
        id.disabled = example === null;
        id.placeholder = example !== null ? example : scheme.value === "auth" ? api.me.login : "everybody who reaches the server";
        if (id.disabled) id.value = "";
    };
    id.value = entry.id;
    scheme.addEventListener("input", fit);
    fit();
    element.read = () => ({
        scheme: scheme.value, id: scheme.value === "world" ? "anyone" : id.value,
        permissions: boxes.filter((box) => box.checked).map((box) => box.value).join(""),
    });
    return element;
}

/** Does ENTRY name this browser? Of a digest only the user can be compared, and of addresses only a single one. */
function namesMe({ scheme, id }) {
    return scheme === "world" || scheme === "auth"
        || api.me.identities.some((mine) => mine.scheme === scheme && mine.id === (scheme === "digest" ? id.split(":")[0] : id));
}

function warning(acl) {
    if (acl.some((entry) => entry.scheme === "digest" && entry.id.endsWith(":x"))) return "Hashes appear as x because you lack the admin permission. The server will reject a change.";
    if (!acl.some((entry) => entry.permissions.includes("a"))) return "No entry grants the admin permission, so only the superuser will be able to change this ACL.";
    if (!acl.some((entry) => entry.permissions.includes("a") && namesMe(entry))) return "No entry gives you the admin permission, so you may not be able to change this ACL.";
    if (!acl.some((entry) => entry.permissions.includes("r") && namesMe(entry))) return "No entry gives you the read permission, so you may not see this znode's value and children.";
    return "";
}

export function editAcl(znode) {
    const note = h("p", { class: "note", role: "status" });
    const read = () => [...entries.children].map((element) => element.read());
    const changed = () => { note.textContent = warning(read()); };
    const entries = h("div", { oninput: changed }, znode.acl.map((entry) => entryFields(entry, changed)));
    const add = () => {
        entries.append(entryFields({ scheme: "auth", id: "", permissions: "rwcda" }, changed));
        entries.lastChild.querySelector("select").focus();
        changed();
    };
    changed();
    openForm(["ACL of ", short(znode.path)], [h("p", {}, "The ACL applies only to this znode; children do not inherit it."), entries,
        h("button", { type: "button", onclick: add }, "Add an entry"), note], "Save", async () => {
        if (znode.acl.some((entry) => /[\r\n\ufffd]/.test(entry.id))) throw new Error("An id in this ACL has bytes that this form would not keep; use zkcli setAcl");
        await api.put("acl", api.unchanged(znode, "aversion"),
            read().map((entry) => `${entry.scheme}:${entry.id}:${entry.permissions}\n`).join(""));
    }, { wide: true });
}
