// tree.js -- shows the znodes as a tree that loads what is opened, and beside it the chosen znode.
//
// The tree follows the pattern of WAI-ARIA: one item has the focus, the arrow keys move it, Enter chooses.  Children come
// in pages of 200, so a znode with 100,000 of them opens as fast as any other.
import { h, number, plural, treeLink } from "./dom.js";
import * as api from "./api.js";
import { sentence } from "./dialogs.js";
import { openZnode } from "./znode.js";

const join = (parent, name) => (parent === "/" ? "" : parent) + "/" + name;

/** The parents of PATH from the root on, and PATH itself. */
function steps(path) {
    const names = path.split("/").filter((name) => name !== "");
    return ["/", ...names.map((_, i) => "/" + names.slice(0, i + 1).join("/"))];
}

export function open(main, firstPath) {
    const items = new Map(); // path -> {element, row, group, expand}
    let chosen = null;
    const detail = h("section", { class: "card znode", "aria-label": "Znode" });
    const find = h("input", {
        type: "search", class: "find", "aria-label": "Find a znode", autocomplete: "off", spellcheck: "false", autocapitalize: "none",
        onkeydown: (event) => { if (event.key === "Enter") { event.preventDefault(); lookUp(); } }, oninput: () => { if (find.value === "") lookUp(); },
    });
    const list = h("ul", { role: "tree", "aria-label": "Znodes", onkeydown: onKey });
    const found = h("div", { class: "found", role: "status" });
    main.append(h("div", { class: "split" },
        h("section", { class: "card browser", "aria-label": "Tree" }, find, found, list), detail));

    /** A line of the tree; KNOWN is what the list of children tells, or null. */
    function item(path, name, level, known) {
        const mayOpen = known === null || known.children > 0;
        const group = h("ul", { role: "group", hidden: true });
        const row = h("div", { class: "row", style: null }, h("span", { class: mayOpen ? "arrow" : "arrow none", "aria-hidden": "true" }),
            h("span", { class: "name" }, name),
            known && known.ephemeral ? h("span", { class: "tag", title: "deleted with its session" }, "ephemeral") : null,
            known && known.children === null ? h("span", { class: "tag", title: "its ACL does not let you read it" }, "no access") : null,
            known && known.children > 0 ? h("small", {}, number(known.children)) : null);
        const element = h("li", {
            role: "treeitem", tabindex: "-1", "aria-level": level, "aria-selected": "false", "aria-label": name,
            "aria-expanded": mayOpen ? "false" : null,
        }, row, group);
        const entry = { path, element, row, group, level, mayOpen, isLoaded: false };
        row.addEventListener("click", (event) => {
            if (event.target.classList.contains("arrow")) toggle(entry);
            else location.hash = treeLink(path);
        });
        items.set(path, entry);
        return entry;
    }

    /** Add a page of children after the last one, and the button for the next. */
    async function load(entry, after) {
        const page = await api.get("children", { path: entry.path, after });
        entry.isLoaded = true;
        if (page.children.length === 0 && !after) entry.group.append(h("li", { class: "none", role: "none" }, "no children"));
        for (const child of page.children) {
            const path = join(entry.path, child.name);
            const old = items.get(path);
            if (old && old.element.isConnected) continue;
            entry.group.append(item(path, child.name, entry.level + 1, child).element);
        }
        if (page.more) {
            const last = page.children[page.children.length - 1].name;
            const shown = page.from + page.children.length;
            const more = h("li", { role: "none", class: "more" }, h("button", {
                type: "button",
                onclick: async () => {
                    more.remove();
                    await attempt(() => load(entry, last));
                },
            }, `Show more (${number(shown)} of ${number(page.found)})`));
            entry.group.append(more);
        }
    }

    async function expand(entry) {
        if (!entry.isLoaded) await load(entry);
        entry.group.hidden = false;
        entry.element.setAttribute("aria-expanded", "true");
    }

    function collapse(entry) {
        entry.group.hidden = true;
        entry.element.setAttribute("aria-expanded", "false");
    }

    function toggle(entry) {
        if (!entry.mayOpen) return;
        if (entry.group.hidden) attempt(() => expand(entry));
        else collapse(entry);
    }

    async function attempt(work) {
        try {
            await work();
        } catch (refusal) {
            found.replaceChildren(h("p", { class: "error" }, sentence(refusal.message)));
        }
    }

    /** Load PATH anew: its parent may have been asked before it existed, or it was deleted. */
    async function reload(path) {
        const entry = items.get(path);
        if (!entry) return;
        entry.group.replaceChildren();
        for (const key of [...items.keys()]) if (key !== path && key.startsWith(path === "/" ? "/" : path + "/")) items.delete(key);
        entry.isLoaded = false;
        entry.mayOpen = true;
        entry.row.querySelector(".arrow").classList.remove("none");
        await attempt(() => expand(entry));
    }

    /** Open the tree down to PATH, and show that znode. */
    async function choose(path) {
        find.placeholder = `/path, or part of a name below ${path}`;
        const isThere = openZnode(detail, path, { reload });
        for (const step of steps(path).slice(0, -1)) {
            const entry = items.get(step);
            if (!entry) break;
            await attempt(() => expand(entry));
        }
        let entry = items.get(path);
        const parent = items.get(steps(path).at(-2));
        if (!entry && parent && await isThere) { /* on a later page of its parent */
            entry = item(path, path.slice(path.lastIndexOf("/") + 1), parent.level + 1, null);
            parent.group.prepend(entry.element);
        }
        if (chosen) chosen.element.setAttribute("aria-selected", "false");
        chosen = entry || chosen;
        if (!entry) return;
        entry.element.setAttribute("aria-selected", "true");
        focusable(entry);
        entry.row.scrollIntoView({ block: "nearest" });
        if (entry.mayOpen) await attempt(() => expand(entry));
    }

    /** Load everything anew after a login or its end: ACLs may allow more, or less. */
    async function refresh() {
        found.replaceChildren();
        await reload("/");
        await choose(detail.dataset.path);
    }

    /** Go to a path, or list the children of the chosen znode whose name has the word. */
    async function lookUp() {
        const word = find.value.trim();
        const parent = chosen ? chosen.path : "/";
        found.replaceChildren();
        if (word.startsWith("/")) {
            location.hash = treeLink(word.length > 1 ? word.replace(/\/+$/, "") : word);
            return;
        }
        if (word === "") return;
        await attempt(async () => {
            const page = await api.get("children", { path: parent, search: word, limit: 50 });
            found.replaceChildren(
                h("p", {}, page.found === 0 ? `No child of ${parent} has “${word}” in its name.`
                    : `${plural(page.found, "child", "children")} of ${parent} with “${word}”${page.more ? ", the first 50" : ""}:`),
                h("ul", {}, page.children.map((child) => h("li", {}, h("a", { href: treeLink(join(parent, child.name)) }, child.name)))));
        });
    }

    // ---- keys ----

    function visible() {
        return [...list.querySelectorAll("[role=treeitem]")].filter((element) => !element.parentElement.closest("[hidden]"));
    }

    function focusable(entry) {
        for (const element of list.querySelectorAll('[tabindex="0"]')) element.setAttribute("tabindex", "-1");
        entry.element.setAttribute("tabindex", "0");
    }

    function onKey(event) {
        const element = event.target.closest("[role=treeitem]");
        const entry = [...items.values()].find((one) => one.element === element);
        if (!entry || event.target.tagName === "BUTTON") return;
        const all = visible();
        const place = all.indexOf(element);
        const targets = { ArrowDown: all[place + 1], ArrowUp: all[place - 1], Home: all[0], End: all[all.length - 1] };
        let target = targets[event.key];
        if (event.key === "ArrowRight" && entry.mayOpen) {
            if (entry.group.hidden) toggle(entry);
            else target = all[place + 1];
        } else if (event.key === "ArrowLeft") {
            if (!entry.group.hidden) collapse(entry);
            else target = element.parentElement.closest("[role=treeitem]");
        } else if (event.key === "Enter" || event.key === " ") {
            location.hash = treeLink(entry.path);
        } else if (!(event.key in targets)) return;
        event.preventDefault();
        if (!target) return;
        focusable([...items.values()].find((one) => one.element === target));
        target.focus();
    }

    list.append(item("/", "/", 1, null).element);
    choose(firstPath);
    return { move: choose, refresh };
}
