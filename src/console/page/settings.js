// settings.js -- lists the configuration: each key with the value in force and what set it.
import { h, fill, plural } from "./dom.js";
import * as loader from "./loader.js";
import { sentence } from "./dialogs.js";

const EVERY_MS = 10000;

export function open(main) {
    const find = h("input", { type: "search", class: "find", placeholder: "Part of a name or value", "aria-label": "Find a setting", oninput: show, spellcheck: "false" });
    const all = h("input", { type: "checkbox", onchange: show });
    const count = h("p", { role: "status" }, "Loading …");
    const rows = h("tbody", {});
    let answer = { settings: [] };
    main.append(h("h1", {}, "Settings of this server"), h("section", { class: "card" },
        h("div", { class: "line" }, find, h("label", { class: "check" }, all, "Defaults too")), count,
        h("table", { class: "settings" }, h("caption", { class: "hidden" }, "Settings"),
            h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Key"), h("th", { scope: "col" }, "Value"), h("th", { scope: "col" }, "Set by"))), rows)));

    function source(setting) {
        if (setting.source === "file") return `line ${setting.line}`;
        return setting.source === "property" ? `-D${setting.key}` : "default";
    }

    function show() {
        const word = find.value.trim().toLowerCase();
        const chosen = answer.settings.filter((setting) => (all.checked || word !== "" || setting.source !== "default")
            && (setting.key.toLowerCase().includes(word) || (setting.value || "").toLowerCase().includes(word)));
        count.textContent = `${plural(chosen.length, "key")} of ${answer.settings.length}${answer.file ? `, lines are those of ${answer.file}` : ""}.`;
        fill(rows, chosen, () => chosen.map((setting) => h("tr", { class: setting.source === "default" ? "faint" : null }, h("th", { scope: "row" }, setting.key),
            h("td", {}, setting.secret ? h("em", {}, "secret") : setting.value === null ? h("em", {}, "not set") : h("code", {}, setting.value)),
            h("td", {}, source(setting)))));
    }

    loader.source({
        everyMs: EVERY_MS,
        read: ({ get }) => get("settings"),
        show: (content) => {
            answer = content;
            show();
        },
        fail: (refusal) => {
            answer = { settings: [] };
            show();
            count.textContent = sentence(refusal.message);
        },
    }).reload();
    return {};
}
