// tree.js -- shows the znodes as a tree that loads what is opened, and beside it the chosen znode.
//
// The tree follows the pattern of WAI-ARIA: one item has the focus, the arrow keys move it, Enter chooses.  Children come
// in pages of 200, so a znode with 100,000 of them opens as fast as any other. A refresh reads the open znodes only.
import { h, fill, markFocus, number, plural, treeLink, znodeName } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import { sentence } from "./dialogs.js";
import { openZnode } from "./znode.js";

const EVERY_MS = 5000;
const SEARCH_EVERY_MS = 30000; // a search reads all children

const join = (parent, name) => (parent === "/" ? "" : parent) + "/" + name;

/** The parents of PATH from the root on, and PATH itself. */
function steps(path) {
    const names = path.split("/").filter((name) => name !== "");
    return ["/", ...names.map((_, i) => "/" + names.slice(0, i + 1).join("/"))];
}

export function open(main, firstPath) {
    const items = new Map(); // path -> {path, level, element, row, group, more, mayOpen}
    const opened = new Map(); // path -> how many pages of its children are wanted
    let listings = new Map(); // path -> {children, pages, more, found, error}, of the open znodes as last read
    let chosen = null; // its path
    let searched = null; // the znode whose children a search lists
    let followed = null; // the result of a search that was clicked last
    let isRevealed = false; // the chosen znode was scrolled into view
    let znode = null; // the sources of the chosen znode and of the search
    let search = null;
    const detail = h("section", { class: "card znode", "aria-label": "Znode" });
    const find = h("input", {
        type: "search", class: "find", "aria-label": "Find a znode", autocomplete: "off", spellcheck: "false", autocapitalize: "none",
        onkeydown: (event) => { if (event.key === "Enter") { event.preventDefault(); lookUp(); } }, oninput: () => { if (find.value === "") lookUp(); },
    });
    const list = h("ul", { role: "tree", "aria-label": "Znodes", onkeydown: onKey });
    const found = h("div", { class: "found", role: "status" });
    main.append(h("div", { class: "split" },
        h("section", { class: "card browser", "aria-label": "Tree" }, find, found, list), detail));

    // ---- reading ----

    /** The wanted pages of the children of PATH, after those in KNOWN. A rejection is part of the result. */
    async function readListing(get, path, known = { children: [], pages: 0, more: true }) {
        let listing = known;
        try {
            while (listing.more && listing.pages < (opened.get(path) ?? 1)) {
                const page = await get("children", { path, after: listing.children.at(-1)?.name });
                listing = { ...page, children: [...listing.children, ...page.children], pages: listing.pages + 1 };
            }
            return listing;
        } catch (refusal) {
            if (!(refusal instanceof api.Refusal) || refusal.isTransient) throw refusal;
            return { children: [], found: 0, more: false, error: refusal.message, isMissing: refusal.status === 404 };
        }
    }

    /** The listings of all open znodes that are visible; those in KNOWN are not read again. */
    async function read({ get, argument: known = new Map() }) {
        const result = new Map();
        const visit = async (path) => {
            const listing = { ...await readListing(get, path, known.get(path)), extra: null };
            const next = steps(chosen).find((_, i, all) => all[i - 1] === path);
            result.set(path, listing);
            if (!opened.has(path) || listing.isMissing) return listing;
            for (const child of listing.children) {
                const below = join(path, child.name);
                if (opened.has(below) && (child.children > 0 || (child.children === null && chosen.startsWith(below + "/")))) await visit(below);
            }
            if (next && (listing.more || listing.error) && !listing.children.some((child) => join(path, child.name) === next)) {
                const { isMissing, error, found: count } = await visit(next); // on a later page, or below an unreadable znode
                if (!isMissing) listing.extra = { name: next.slice(next.lastIndexOf("/") + 1), children: error ? null : count };
            }
            return listing;
        };
        await visit("/");
        return result;
    }

    // ---- drawing ----

    function item(path, name, level) {
        const group = h("ul", { role: "group", hidden: true });
        const row = h("div", { class: "row" });
        const element = h("li", { role: "treeitem", tabindex: "-1", "aria-level": level, "aria-label": name }, row, group);
        const entry = { path, element, row, group, level, more: null, mayOpen: true };
        row.addEventListener("click", (event) => {
            if (event.target.classList.contains("arrow")) toggle(entry);
            else go(path);
        });
        items.set(path, entry);
        return entry;
    }

    /** The last line of the children of ENTRY: the button for the next page, or why there are none. */
    function lastLine(entry, listing) {
        if (!listing.more) return listing.children.length > 0 ? [] : [h("li", { class: "none", role: "none" }, listing.error ? sentence(listing.error) : "no children")];
        entry.more ??= h("li", { role: "none", class: "more" }, h("button", {
            type: "button",
            onclick: () => {
                opened.set(entry.path, listings.get(entry.path).pages + 1);
                source.extend(listings);
            },
        }));
        entry.more.firstChild.textContent = `Show more (${number(listing.children.length)} of ${number(listing.found)})`;
        return [entry.more];
    }

    /** Update ENTRY and all below it in place; KNOWN is what its parent's listing says about it. */
    function drawItem(entry, { name, children, ephemeral }) {
        const { path, element, group } = entry;
        const listing = listings.get(path);
        entry.mayOpen = path === "/" || children > 0 || Boolean(listing?.extra);
        const isOpen = entry.mayOpen && opened.has(path) && listing !== undefined;
        fill(entry.row, [entry.mayOpen, children, ephemeral], () => [h("span", { class: entry.mayOpen ? "arrow" : "arrow none", "aria-hidden": "true" }),
            h("span", { class: "name" }, znodeName(name)),
            ephemeral ? h("span", { class: "tag", title: "deleted with its session" }, "ephemeral") : null,
            children === null ? h("span", { class: "tag", title: "its ACL does not let you read it" }, "no access") : null,
            children > 0 ? h("small", {}, number(children)) : null]);
        element.setAttribute("aria-selected", String(path === chosen));
        if (entry.mayOpen) element.setAttribute("aria-expanded", String(isOpen));
        else element.removeAttribute("aria-expanded");
        group.hidden = !isOpen;
        const lines = !isOpen ? [] : [...[listing.extra ?? [], listing.children].flat().map((child) => {
            const below = items.get(join(path, child.name)) ?? item(join(path, child.name), child.name, entry.level + 1);
            drawItem(below, child);
            return below.element;
        }), ...lastLine(entry, listing)];
        const wanted = new Set(lines);
        for (const line of [...group.children]) if (!wanted.has(line)) line.remove();
        let next = group.firstChild;
        for (const line of lines)
            if (line === next) next = next.nextSibling;
            else group.insertBefore(line, next);
    }

    function draw() {
        const around = [...items.values()].filter((entry) => entry.element.contains(document.activeElement));
        const restoreFocus = markFocus(list, () => around.findLast((entry) => entry.element.isConnected).element);
        drawItem(root, { name: "/" });
        for (const [path, entry] of items) if (!entry.element.isConnected) items.delete(path);
        restoreFocus();
        if (!isRevealed && items.has(chosen)) {
            isRevealed = true;
            focusable(items.get(chosen));
            items.get(chosen).row.scrollIntoView({ block: "nearest" });
        }
        if (!list.querySelector('[tabindex="0"]')) focusable(around.findLast((entry) => entry.element.isConnected) ?? root);
    }

    // ---- what the user does ----

    function collapse(entry) {
        opened.delete(entry.path);
        draw();
    }

    /** Read the children of PATH again, and those of znodes that have just been opened. */
    function reread(path) {
        source.extend(new Map([...listings].filter(([other]) => other !== path && items.get(other)?.group.hidden === false)));
    }

    function toggle(entry) {
        if (!entry.mayOpen) return;
        if (!entry.group.hidden) {
            collapse(entry);
            return;
        }
        opened.set(entry.path, 1);
        reread(entry.path);
    }

    function go(path) {
        if (path === chosen) choose(path);
        else location.hash = treeLink(path);
    }

    /** Open the tree down to PATH, and show that znode. */
    function choose(path) {
        searched = path === followed ? steps(path).at(-2) : path;
        followed = null;
        find.placeholder = `/path, or part of a name below ${searched}`;
        if (path === chosen) znode.reload();
        else {
            znode?.close();
            znode = openZnode(detail, path);
        }
        chosen = path;
        isRevealed = false;
        for (const step of steps(path)) if (!opened.has(step)) opened.set(step, 1);
        draw();
        if (items.has(path) && !items.get(path).mayOpen) reread(steps(path).at(-2)); // it may no longer be a leaf
        else if (items.has(path)) reread(path);
        else source.reload();
    }

    /** The children of PATH with WORD in their name. If PATH does not exist, its nearest ancestor is searched. */
    async function searchChildren(get, path, word) {
        try {
            return { parent: path, page: await get("children", { path, search: word, limit: 50 }) };
        } catch (refusal) {
            if (refusal.status !== 404 || path === "/") throw refusal;
            return searchChildren(get, steps(path).at(-2), word);
        }
    }

    /** Go to a path, or list the children whose name has the word: of the chosen znode, or of its parent if a search led to it. */
    function lookUp() {
        const word = find.value.trim();
        const path = searched;
        search?.close();
        fill(found, null, () => []);
        if (word.startsWith("/")) go(word.length > 1 ? word.replace(/\/+$/, "") : word);
        if (word.startsWith("/") || word === "") return;
        search = loader.source({
            element: found, everyMs: SEARCH_EVERY_MS,
            read: ({ get }) => searchChildren(get, path, word),
            show: ({ parent, page }) => fill(found, [parent, page], () => [
                h("p", {}, page.found === 0 ? `No child of ${parent} has “${word}” in its name.`
                    : `${plural(page.found, "child", "children")} of ${parent} with “${word}”${page.more ? ", the first 50" : ""}:`),
                h("ul", {}, page.children.map((child) => h("li", {}, h("a", {
                    href: treeLink(join(parent, child.name)), onclick: () => { followed = join(parent, child.name); },
                }, znodeName(child.name)))))]),
            fail: (refusal) => fill(found, refusal.message, () => h("p", { class: "error" }, sentence(refusal.message))),
        });
        search.reload();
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
            go(entry.path);
        } else if (!(event.key in targets)) return;
        event.preventDefault();
        if (!target) return;
        focusable([...items.values()].find((one) => one.element === target));
        target.focus();
    }

    const root = item("/", "/", 1);
    const source = loader.source({
        read, element: list, everyMs: EVERY_MS,
        show: (result) => {
            listings = result;
            draw();
        },
    });
    list.append(root.element);
    choose(firstPath);
    return { move: choose };
}
