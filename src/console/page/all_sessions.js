// all_sessions.js -- lists the sessions at all servers, for the view of sessions.
import { h, number, plural, span } from "./dom.js";
import { choice, clientCell, kickButton, kickNote, shown, table } from "./survey.js";

const EVERY_MS = 10000; // every member visits all of its sessions
const PAGE = 50;
const ROWS_MAX = 1000;
const columns = { watches: ["Watches", "watches", number], ephemerals: ["Ephemerals", "ephemerals", number], outstanding: ["In flight", "outstanding", number], age: ["Connected for", "age_ms", span] };

/** Fill CARD; returns {close}. */
export function openAll(card) {
    const content = h("div", {});
    let limit = PAGE;
    let timer = null;
    const anew = () => { limit = PAGE; source.reload(); };
    const by = choice("Most", { watches: "watches", ephemerals: "ephemerals", outstanding: "requests in flight", age: "time" }, anew);
    const find = h("input", {
        type: "search", class: "find", placeholder: "Part of an address, identity or session id", "aria-label": "Find a session at any server", spellcheck: "false",
        oninput: () => { clearTimeout(timer); timer = setTimeout(anew, 200); },
    });
    const draw = ({ sessions, total, order, missing }) => [
        h("p", { role: "status" }, plural(total, "session"), total > sessions.length ? `; the first ${number(sessions.length)} are shown.` : "."),
        kickNote(),
        table("Sessions at all servers", [["Client", (row) => clientCell(row, missing)],
            ...Object.entries(columns).map(([name, [head, key, format]]) => [head, (row) => (row[key] === null ? "–" : format(row[key])), name === order ? "number chosen" : "number wide"]),
            ["", (row) => kickButton(row), "action"]], sessions),
        total > sessions.length && limit < ROWS_MAX
            ? h("button", { type: "button", onclick: () => { limit = Math.min(4 * limit, ROWS_MAX); source.reload(); } }, "Show more") : null];
    card.append(h("h2", {}, "At all servers"), find, h("div", { class: "controls" }, by), content);
    const source = shown(content, async ({ get }) => {
        const order = by.value;
        return { ...await get("all_sessions", { by: order, search: find.value.trim(), limit }), order };
    }, draw, { everyMs: EVERY_MS });
    return { close: () => clearTimeout(timer) };
}
