// settings.js -- lists the configuration: each line, property and value in effect, with its source.
import { h, fill, plural } from "./dom.js";
import * as loader from "./loader.js";
import { sentence } from "./dialogs.js";

const EVERY_MS = 10000;
const SOURCES = { default: "default", startup: "the file at startup", servers: "the dynamic server list", derived: "other settings, arguments or variables", command: "zkserver log-level" };
const EFFECTS = { pending: "needs a restart", ignored: "no effect" };

function source(setting) {
    if (setting.source === "file") return `line ${setting.line}`;
    return setting.source === "property" ? `-D${setting.property}` : SOURCES[setting.source];
}

// A default matters while a line waits to replace it.
function isPlainDefault(setting) {
    return setting.source === "default" && setting.remark === null;
}

function value(setting) {
    if (setting.secret) return h("em", {}, "*** (hidden)");
    if (setting.value === null) return h("em", {}, "not set");
    return setting.value === "" ? h("em", {}, "empty") : h("code", {}, setting.value);
}

function row(setting) {
    const effect = EFFECTS[setting.effect];
    return h("tr", { class: isPlainDefault(setting) ? "faint" : null }, h("th", { scope: "row" }, setting.key),
        h("td", {}, value(setting), effect ? h("span", { class: "tag" }, effect) : null, setting.remark ? h("small", {}, setting.remark) : null),
        h("td", {}, source(setting)));
}

function warning(answer) {
    if (answer.reload_failed) return "The last reload failed, so these are the earlier lines. The server's log has the reason.";
    return answer.file_changed ? "The file has changed since the server read these lines. Run zkserver reload to read it again." : "";
}

export function open(main) {
    const find = h("input", { type: "search", class: "find", placeholder: "Part of a name or value", "aria-label": "Find a setting", oninput: show, spellcheck: "false" });
    const all = h("input", { type: "checkbox", onchange: show });
    const count = h("p", { role: "status" }, "Loading …");
    const outdated = h("p", { class: "outdated", role: "status", hidden: true });
    const rows = h("tbody", {});
    let answer = { settings: [] };
    main.append(h("h1", {}, "Settings of this server"), h("section", { class: "card" },
        h("div", { class: "line" }, find, h("label", { class: "check" }, all, "Defaults too")), outdated, count,
        h("table", { class: "settings" }, h("caption", { class: "hidden" }, "Settings"),
            h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Key"), h("th", { scope: "col" }, "Value"), h("th", { scope: "col" }, "Set by"))), rows)));

    function show() {
        const word = find.value.trim().toLowerCase();
        const chosen = answer.settings.filter((setting) => (all.checked || word !== "" || !isPlainDefault(setting))
            && (setting.key.toLowerCase().includes(word) || (setting.value || "").toLowerCase().includes(word)));
        count.textContent = `${plural(chosen.length, "row")} of ${answer.settings.length}${answer.file ? `. Line numbers refer to ${answer.file}` : ""}.`;
        if (outdated.textContent !== warning(answer)) outdated.textContent = warning(answer);
        outdated.hidden = outdated.textContent === "";
        fill(rows, chosen, () => chosen.map(row));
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
            count.replaceChildren(sentence(refusal.message));
        },
    }).reload();
    return {};
}
