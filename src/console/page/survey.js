// survey.js -- what the views share that ask all servers: asking again and again, tables, and how a client is shown.
import { h, endpoint, fill, plural, short } from "./dom.js";
import * as api from "./api.js";
import { openForm, openLogin, sentence } from "./dialogs.js";

/** Show in ELEMENT what DRAW makes of the answer to ASK(). Returns {load, close}; with EVERY_MS it is loaded again that long
 * after each answer, unless the page is hidden, or somebody is about to click in ELEMENT or copy from it. */
export function shown(element, ask, draw, everyMs = 0) {
    let turn = 0;
    let timer = null;

    function later() {
        const isInUse = element.querySelector("a:hover, button:hover, :focus-visible") || (!getSelection().isCollapsed && element.contains(getSelection().anchorNode));
        if (document.hidden || isInUse) timer = setTimeout(later, 500);
        else load();
    }

    async function load() {
        const mine = ++turn;
        let isFinal = false;
        clearTimeout(timer);
        if (element.children.length === 0) element.append(h("p", { class: "empty" }, "Asking …"));
        try {
            const answer = await ask();
            if (mine === turn) fill(element, [answer, api.mayWrite()], () => [missingNote(answer.missing), draw(answer)]);
        } catch (refusal) {
            const needsLogin = [401, 403].includes(refusal.status);
            isFinal = refusal.status >= 400 && refusal.status < 500;
            if (mine === turn) fill(element, [refusal.message, needsLogin], () => [h("p", { class: "error", role: "alert" }, sentence(refusal.message)),
                needsLogin ? h("button", { type: "button", class: "main", onclick: openLogin }, "Log in") : null]);
        }
        if (mine === turn && everyMs > 0 && !isFinal) timer = setTimeout(later, everyMs);
    }

    load();
    return { load, close: () => { turn++; clearTimeout(timer); } };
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

/** Address and identity of CLIENT, and below them its session and server. */
export function clientCell(client) {
    return [client.address ? endpoint(client.address, client.port) : h("span", { class: "faint" }, client.session ? "not connected" : "no session"),
        client.identity ? [" ", h("span", { class: "identity" }, short(client.identity, 40))] : null,
        h("small", {}, client.session ? h("a", { href: `#/sessions/${client.session}` }, client.session) : client.address ? "closed connections" : null,
            client.server === null ? null : ` at server ${client.server}`)];
}

function outcome(result) {
    if (result.ended || result.closed) return null;
    if (!result.found) return "no server that responded knows this session";
    return result.address === null ? "it is not connected to a server that responded" : "it is still there; try again";
}

/** A button that ends the session of CLIENT or closes its connection, after a question; then DONE is called. */
export function kickButton(client, done) {
    const option = (value, words) => h("label", { class: "option" }, h("input", { type: "radio", name: "close", value, checked: value === "" }), h("span", {}, words));
    const ask = () => openForm(`Kick ${client.session}?`, [
        client.address ? h("p", { class: "name" }, endpoint(client.address, client.port), client.identity ? [", ", short(client.identity)] : null) : null,
        option("", ["Expire the session", h("small", {}, client.ephemerals === undefined ? "Its ephemeral znodes are deleted" : `${plural(client.ephemerals, "ephemeral znode is deleted", "ephemeral znodes are deleted")}`,
            ", which releases any locks, even if the client is still running.")]),
        option("1", ["Only close its connection", h("small", {}, "The client may connect again, and keeps its session.")]),
    ], "Kick", async (data) => {
        const failure = outcome(await api.post("kick", { id: client.session, close: data.get("close") }));
        done();
        if (failure) throw new Error(failure);
    }, { danger: true });
    return api.mayWrite() && client.session ? h("button", { type: "button", class: "danger", "aria-label": `Kick ${client.session}`, onclick: ask }, "Kick") : null;
}
