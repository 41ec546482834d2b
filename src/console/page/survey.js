// survey.js -- what the views share that ask all servers: their source, tables, and how a client is shown.
import { h, endpoint, fill, plural, short } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import { changeButton, denialNote, openForm, openLogin, sentence } from "./dialogs.js";

/** Start and return a source (loader.js) that shows in ELEMENT what DRAW makes of the result of READ. OPTIONS are
 * further options of the source. */
export function shown(element, read, draw, options) {
    const source = loader.source({
        ...options, element, read,
        hasWaited: (answer) => answer.missing?.length > 0,
        show: (answer) => fill(element, [answer, api.me.denials], () => [missingNote(answer.missing), draw(answer)]),
        fail: (refusal) => fill(element, [refusal.message, refusal.status], () => [h("p", { class: "error", role: "alert" }, sentence(refusal.message)),
            [401, 403].includes(refusal.status) ? h("button", { type: "button", class: "main", onclick: openLogin }, "Log in") : null]),
        clear: () => fill(element, null, () => h("p", { class: "empty" }, "Asking …")),
    });
    source.restart();
    return source;
}

function missingNote(missing = []) {
    if (missing.length === 0) return null;
    return h("p", { class: "note" }, missing.map((one) => `Server ${one.server} ${one.reason}. `), missing.length === 1 ? "Its" : "Their", " clients are not known here.");
}

/** Buttons of which one is pressed; NAMES has their words by value, and the first is chosen. `value` of the element tells which. */
export function choice(label, names, changed) {
    const group = h("div", { class: "forms", role: "group", "aria-label": label }, h("span", { class: "faint" }, label));
    const buttons = Object.entries(names).map(([value, words]) => h("button", { type: "button", value, onclick: () => { press(value); changed(); } }, words));
    const press = (value) => {
        group.value = value;
        for (const button of buttons) button.setAttribute("aria-pressed", String(button.value === value));
    };
    group.append(...buttons);
    press(buttons[0].value);
    return group;
}

/** A table of ROWS. A column is [head, function that makes the cell of a row, class]; the first one heads its row. */
export function table(caption, columns, rows) {
    return h("table", { class: "survey" }, h("caption", { class: "hidden" }, caption),
        h("thead", {}, h("tr", {}, columns.map(([head, , kind]) => h("th", { scope: "col", class: kind }, head)))),
        h("tbody", {}, rows.map((row) => h("tr", {}, columns.map(([, cell, kind], i) => h(i === 0 ? "th" : "td", { scope: i === 0 && "row", class: kind }, cell(row)))))));
}

/** TEXT above a bar as long as PART is of WHOLE. */
export function share(text, part, whole) {
    const bar = h("i", {});
    bar.style.width = `${whole > 0 ? Math.min(100, (100 * part) / whole) : 0}%`;
    return [h("b", {}, text), h("span", { class: "share", "aria-hidden": "true" }, bar)];
}

/** Address and identity of CLIENT, and below them its session and server. It may be connected to one of the MISSING servers. */
export function clientCell(client, missing = []) {
    const unlisted = missing.length > 0 ? "address unknown" : "not connected";
    return [client.address ? endpoint(client.address, client.port) : h("span", { class: "faint" }, client.session ? unlisted : "no session"),
        client.identity ? [" ", h("span", { class: "identity" }, short(client.identity, 40))] : null,
        h("small", {}, client.session ? h("a", { href: `#/sessions/${client.session}` }, client.session) : client.address ? "closed connections" : null,
            client.server === null ? null : ` at server ${client.server}`)];
}

function outcome(result) {
    if (result.ended || result.closed) return null;
    if (!result.found) return "no server that responded knows this session";
    return result.address === null ? "it is not connected to a server that responded" : "it is still there; try again";
}

/** A button that ends the session of CLIENT or closes its connection, after a question. */
export function kickButton(client) {
    const option = (value, words) => h("label", { class: "option" }, h("input", { type: "radio", name: "close", value, checked: value === "" }), h("span", {}, words));
    const ask = () => openForm(`Kick ${client.session}?`, [
        client.address ? h("p", { class: "name" }, endpoint(client.address, client.port), client.identity ? [", ", short(client.identity)] : null) : null,
        option("", ["Expire the session", h("small", {}, client.ephemerals === undefined ? "Its ephemeral znodes are deleted" : `${plural(client.ephemerals, "ephemeral znode is deleted", "ephemeral znodes are deleted")}`,
            ", which releases any locks, even if the client is still running.")]),
        option("1", ["Only close its connection", h("small", {}, "The client may connect again, and keeps its session.")]),
    ], "Kick", async (data) => {
        const failure = outcome(await api.post("kick", { id: client.session, close: data.get("close") }));
        if (failure) throw new Error(failure);
    }, { danger: true });
    return client.session ? changeButton("superuser", "Kick", ask, { class: "danger", "aria-label": `Kick ${client.session}` }) : null;
}

export const kickNote = () => denialNote("superuser", "Kick");
