// top.js -- shows which clients and paths keep the ensemble busy, and its slowest requests, live.
import { h, bytes, milliseconds, number, pathLink, short, span } from "./dom.js";
import { choice, clientCell, kickButton, kickNote, share, shown, table } from "./survey.js";

const EVERY_MS = 2000;

function rate(value) {
    return value === 0 || value >= 10 ? number(Math.round(value)) : value < 0.05 ? "< 0.1" : value.toFixed(1);
}

const measures = {
    requests: ["Requests/s", rate], bytes: ["Bytes/s", bytes], errors: ["Errors/s", rate], events: ["Events/s", rate], watches: ["Watches", number],
};

function sortedColumn({ by, total }) {
    const [head, format] = measures[by];
    return [head, (row) => share([row.margin > row[by] / 10 ? "≈ " : "", format(row[by])], row[by], total[by]), "number sorted"];
}

function figures(top) {
    return Object.entries(measures).map(([name, [head, format]]) => (name === top.by ? sortedColumn(top) : [head, (row) => format(row[name]), "number wide"]));
}

function request(row) {
    return [row.operation, row.path ? [" ", h("code", {}, short(row.path, 60))] : null];
}

function section(title, columns, rows) {
    return h("section", { class: "card" }, h("h2", {}, title), rows.length === 0 ? h("p", { class: "empty" }, "None") : table(title, columns, rows));
}

function draw(top) {
    const mostly = ["Mostly", request, "wide text"];
    const path = (row) => (row.path ? [pathLink(row.path), row.below ? h("small", {}, "others below it") : null] : h("span", { class: "faint" }, "hidden"));
    return [h("dl", { class: "facts" }, Object.entries(measures).map(([name, [head, format]]) => h("div", {}, h("dt", {}, head), h("dd", {}, format(top.total[name]))))),
        h("p", { class: "faint" }, `Of all servers, over the last ${span(top.window_ms)}; watches are those held now.`),
        kickNote(),
        section("Clients", [["Client", clientCell], ...figures(top), mostly, ["", (row) => kickButton(row), "action"]], top.clients),
        section("Paths", [["Path", path], ...figures(top), ["Mostly", (row) => [row.operation, row.address ? ` from ${row.address}` : null], "wide text"]], top.paths),
        h("div", { class: "pair" }, section("Addresses", [["Address", (row) => row.address], sortedColumn(top)], top.addresses),
            section("Identities", [["Identity", (row) => (row.identity ? short(row.identity) : h("span", { class: "faint" }, "no login"))], sortedColumn(top)], top.identities)),
        section("Slowest requests", [["Request", (row) => [request(row), h("small", {}, `${span(row.age_ms)} ago`, row.error ? `, ${row.error}` : null)]],
            ["Took", (row) => milliseconds(row.duration_ms), "number"], ["Client", clientCell]], top.slowest)];
}

export function open(main) {
    const content = h("div", {});
    const resume = () => {
        pause.checked = source.isPaused = false;
        source.reload();
    };
    const by = choice("Most", { requests: "requests", bytes: "bytes", errors: "errors", events: "events", watches: "watches" }, resume);
    const pause = h("input", { type: "checkbox", onchange: () => { if (pause.checked) source.isPaused = true; else resume(); } });
    main.append(h("h1", {}, "Top"), h("div", { class: "line controls" }, by, h("label", { class: "check" }, pause, "Pause")), content);
    const source = shown(content, ({ get }) => get("top", { by: by.value }), draw, { everyMs: EVERY_MS });
    return {};
}
