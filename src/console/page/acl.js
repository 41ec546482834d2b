// acl.js -- says what an ACL allows, and edits one.
import { h, short } from "./dom.js";
import * as api from "./api.js";
import { openForm } from "./dialogs.js";

const permissions = { r: "read", w: "write", c: "create", d: "delete", a: "admin" };
// The name in the list, and an example of an id; null: there is nothing to type. The server makes a digest of a password.
const schemes = {
    world: ["anyone", null], auth: ["my login", null], password: ["user and password", "USER"], digest: ["digest with a hash", "USER:HASH"],
    sasl: ["sasl", "USER"], x509: ["x509", "CN=alice,O=Example"], ip: ["ip", "10.0.4.0/24"],
};

/** The owner of the data has a login, but no identity that an ACL could name. */
export function canNameMe() {
    return api.me.identities.some(({ scheme }) => ["digest", "sasl", "x509"].includes(scheme));
}

/** Why ID, which the user has typed, may have a password that would be stored in clear; "" if it has none. */
function exposure(scheme, id) {
    const shapeOf = (digest) => digest.slice(digest.indexOf(":")).replace(/[A-Za-z0-9+/]/g, "x");
    if (scheme === "digest" && shapeOf(id) !== shapeOf(api.me.digest_example ?? ""))
        return "A digest needs USER:HASH, with a hash of this server's algorithm. To enter a password, choose “user and password”";
    return ["password", "sasl"].includes(scheme) && id.includes(":") ? "Enter only the name of the user, without a colon or password" : "";
}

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
function entryFields(entry, remove) {
    const offered = { ...schemes, ...(Object.hasOwn(schemes, entry.scheme) ? {} : { [entry.scheme]: [entry.scheme, ""] }) };
    const scheme = h("select", { "aria-label": "Scheme" }, Object.entries(offered).map(([value, [name]]) =>
        h("option", { value, selected: value === entry.scheme, disabled: value === "auth" && !canNameMe() }, name)));
    const id = h("input", { type: "text", "aria-label": "Id", required: true, spellcheck: "false", autocapitalize: "none" });
    const password = h("input", { type: "password", "aria-label": "Password", placeholder: "PASSWORD", required: true, autocomplete: "new-password" });
    const boxes = Object.keys(permissions).map((letter) => h("input", { type: "checkbox", value: letter, checked: entry.permissions.includes(letter) }));
    const element = h("fieldset", { class: "entry", "aria-label": "Entry" }, scheme, h("div", { class: "line" }, id, password),
        h("button", { type: "button", onclick: () => remove(element) }, "Remove"),
        h("div", { class: "rights" }, boxes.map((box) => h("label", { class: "check" }, box, permissions[box.value]))));
    const fit = () => {
        const example = offered[scheme.value][1];
        id.disabled = example === null;
        id.placeholder = example !== null ? example : scheme.value === "auth" ? api.me.login : "everybody who reaches the server";
        if (id.disabled) id.value = "";
        password.hidden = password.disabled = scheme.value !== "password";
    };
    id.value = entry.id;
    scheme.addEventListener("input", fit);
    fit();
    element.read = () => ({
        scheme: scheme.value, id: scheme.value === "world" ? "anyone" : id.value, password: password.value,
        permissions: boxes.filter((box) => box.checked).map((box) => box.value).join(""),
    });
    return element;
}

/** Does ENTRY name this browser? Of a digest only the user can be compared, and of addresses only a single one. */
function namesMe({ scheme, id }) {
    return scheme === "world" || scheme === "auth"
        || api.me.identities.some((mine) => (["digest", "password"].includes(scheme)
            ? mine.scheme === "digest" && mine.id === id.split(":")[0] : mine.scheme === scheme && mine.id === id));
}

function warning(acl) {
    if (acl.some((entry) => entry.scheme === "digest" && entry.id.endsWith(":x"))) return "Hashes appear as x because you lack the admin permission. The server will reject a change.";
    if (!acl.some((entry) => entry.permissions.includes("a"))) return "No entry grants the admin permission, so only the superuser will be able to change this ACL.";
    if (api.me.superuser) return "";
    if (!acl.some((entry) => entry.permissions.includes("a") && namesMe(entry))) return "No entry gives you the admin permission, so you may not be able to change this ACL.";
    if (!acl.some((entry) => entry.permissions.includes("r") && namesMe(entry))) return "No entry gives you the read permission, so you may not see this znode's value and children.";
    return "";
}

/** The body of the request that sets ACL in place of OLD. */
function encode(acl, old) {
    if (old.some((entry) => /[\r\n\ufffd]/.test(entry.id))) throw new Error("An id in this ACL has bytes that this form would not keep; use zkcli setAcl");
    return acl.map(({ scheme, id, password, permissions: letters }) => {
        const isNew = !old.some((entry) => entry.scheme === scheme && entry.id === id);
        if (isNew && exposure(scheme, id)) throw new Error(exposure(scheme, id));
        if (isNew && scheme === "digest" && old.some((entry) => entry.id.endsWith(id.slice(id.indexOf(":")))))
            throw new Error("A hash is valid only for its own user. For another user, choose “user and password”");
        return `${scheme}:${scheme === "password" ? `${id}:${password}` : id}:${letters}\n`;
    }).join("");
}

/** After a conflict or a lost response, the dialog keeps the entries and shows the ACL that the znode has now. Saving
 * again replaces that one. */
export function editAcl(znode) {
    const first = znode.acl;
    const note = h("p", { class: "note", role: "status" });
    const other = h("div", { class: "other" });
    const read = () => [...entries.children].map((element) => element.read());
    const changed = () => entries.dispatchEvent(new Event("input", { bubbles: true }));
    const remove = (element) => {
        (element.nextSibling?.querySelector("select") ?? add).focus();
        element.remove();
        changed();
    };
    const entries = h("div", { oninput: () => { note.textContent = warning(read()); } }, first.map((entry) => entryFields(entry, remove)));
    const add = h("button", {
        type: "button",
        onclick: () => {
            entries.append(entryFields({ scheme: canNameMe() ? "auth" : "password", id: "", permissions: "rwcda" }, remove));
            entries.lastChild.querySelector("select").focus();
            changed();
        },
    }, "Add an entry");
    changed();
    openForm(["ACL of ", short(znode.path)], [h("p", {}, "The ACL applies only to this znode; children do not inherit it."), entries, add, note, other], "Save", async () => {
        try {
            await api.put("acl", api.unchanged(znode, "aversion"), encode(read(), first));
        } catch (refusal) {
            const now = refusal.status === 409 || refusal.isTransient ? await api.get("znode", { path: znode.path, acl: "1" }).catch(() => null) : null;
            if (now === null || (now.stat.czxid === znode.stat.czxid && now.stat.aversion === znode.stat.aversion)) throw refusal;
            znode = now;
            other.replaceChildren(h("h3", {}, "Its ACL now"), aclList(now.acl));
            throw new Error(`${refusal.message}. Saving again replaces the ACL that it has now`);
        }
    }, { wide: true });
}
