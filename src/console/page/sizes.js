// sizes.js -- shows the largest subtrees below a znode.
import { h, bytes, number, pathForm, pathLink, plural, treeLink, viewLink } from "./dom.js";
import * as api from "./api.js";
import { choice, share, shown, table } from "./survey.js";

const measures = { memory: ["Memory", "memory_bytes", bytes], znodes: ["Znodes", "znodes", number], bytes: ["Data", "bytes", bytes] };

function subtree(row) {
    if (row.path === undefined) return h("span", { class: "faint" }, plural(row.subtrees, "other subtree"));
    return [pathLink(row.path, row.znodes > 1 ? "sizes" : "tree"),
        row.mostly && row.mostly !== row.path ? h("small", {}, "mostly ", pathLink(row.mostly, "sizes")) : null];
}

function draw({ by, ...du }) {
    const columns = Object.entries(measures).map(([name, [head, key, format]]) => (name === by
        ? [head, (row) => share(format(row[key]), row[key], du[key]), "number sorted"] : [head, (row) => format(row[key]), "number wide"]));
    const rows = [...du.subtrees, ...(du.others.subtrees > 0 ? [du.others] : [])];
    const parent = du.path.slice(0, du.path.lastIndexOf("/")) || "/";
    return [h("p", {}, `${plural(du.znodes, "znode")} with ${bytes(du.bytes)} of data ${du.znodes === 1 ? "takes" : "take"} ${bytes(du.memory_bytes)} of this server's memory.`),
        rows.length === 0 ? null : table("Subtrees", [["Subtree", subtree], ...columns], rows),
        h("p", { class: "links" }, du.path === "/" ? null : h("a", { href: viewLink("sizes", parent) }, "One level up"), h("a", { href: treeLink(du.path) }, "Show in the tree"))];
}

export function open(main, path) {
    const { form, input } = pathForm("sizes", "Count");
    const content = h("div", {});
    const by = choice("Largest by", { memory: "memory", znodes: "znodes", bytes: "data" }, () => source.reload());
    main.append(h("h1", {}, "Sizes"), h("section", { class: "card" }, form, h("div", { class: "controls" }, by), content));
    input.value = path;
    // Counting visits every znode of the subtree, so only the user repeats it.
    const read = async ({ get }) => ({ by: by.value, ...await get("du", { path, by: by.value }) });
    const source = shown(content, read, draw, { timeoutMs: api.SCAN_TIMEOUT_MS });
    return { move: (next) => { input.value = path = next; source.restart(); } };
}
