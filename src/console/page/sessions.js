// sessions.js -- lists the sessions at all servers and the connections of this one, and shows what a session holds.
import { h, endpoint, number, span, milliseconds, plural, treeLink, watched } from "./dom.js";
import * as api from "./api.js";
import { sentence } from "./dialogs.js";
import { openAll } from "./all_sessions.js";
import { kickButton } from "./survey.js";

function row(session, now) {
    return h("tr", {}, h("th", { scope: "row" }, session.session === "0x0" ? "none yet" : h("a", { href: `#/sessions/${session.session}` }, session.session)),
        h("td", {}, endpoint(session.address, session.port), h("small", {}, `for ${span(now - session.since)}`)),
        h("td", { class: "number" }, number(session.ephemerals)),
        h("td", { class: "number wide" }, number(session.received)),
        h("td", { class: "number wide" }, milliseconds(session.latency_ms), h("small", {}, `max ${milliseconds(session.latency_max_ms)}`)),
        h("td", { class: "wide" }, session.last || "–"));
}

function paths(list, more, kinds = []) {
    if (list.length === 0) return h("p", { class: "empty" }, "None");
    return h("ul", { class: "plain" }, list.map((path, i) => h("li", {}, h("a", { href: treeLink(path) }, path), kinds[i] ? `: ${watched(kinds[i])}` : null)),
        more ? h("li", {}, `The first ${number(list.length)} are shown.`) : null);
}

export function open(main, path) {
    const find = h("input", { type: "search", class: "find", placeholder: "Part of an address or session id", "aria-label": "Find a session", oninput: () => later(), spellcheck: "false" });
    const rows = h("tbody", {});
    const count = h("p", { role: "status" });
    const more = h("div", {});
    const detail = h("section", { class: "card", "aria-label": "Session", hidden: true });
    let timer = null;
    const everywhere = h("section", { class: "card all" });
    const all = openAll(everywhere);
    main.append(h("h1", {}, "Sessions"), detail, everywhere, h("section", { class: "card" }, h("h2", {}, "Connections of this server"), find, count,
        h("table", {}, h("caption", { class: "hidden" }, "Sessions"), h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Session"), h("th", { scope: "col" }, "Address"),
            h("th", { scope: "col", class: "number" }, "Ephemerals"), h("th", { scope: "col", class: "number wide" }, "Requests"),
            h("th", { scope: "col", class: "number wide" }, "Latency"), h("th", { scope: "col", class: "wide" }, "Last request"))), rows), more));

    function later() {
        clearTimeout(timer);
        timer = setTimeout(() => list(0), 200);
    }

    async function list(from) {
        try {
            const page = await api.get("sessions", { search: find.value.trim(), from });
            const lines = page.sessions.map((session) => row(session, Date.now()));
            if (from === 0) rows.replaceChildren(...lines);
            else rows.append(...lines);
            count.textContent = `${plural(page.connections, "connection")}${find.value.trim() ? `, ${rows.children.length} shown` : ""}.`;
            more.replaceChildren(...(page.next === null ? [] : [h("button", { type: "button", onclick: () => list(page.next) }, "Show more")]));
        } catch (refusal) {
            count.textContent = sentence(refusal.message);
        }
    }

    async function choose(argument) {
        const id = argument.slice(1);
        path = argument;
        detail.hidden = id === "";
        if (id === "") return;
        detail.replaceChildren(h("h2", {}, `Session ${id}`));
        try {
            const session = await api.get("session", { id });
            detail.append(h("div", {}, kickButton({ session: id }, refresh)), h("h3", {}, "Ephemerals"), paths(session.ephemerals, session.more_ephemerals), h("h3", {}, "Watches"),
                session.here ? paths(session.watches, session.more_watches, session.watch_kinds) : h("p", { class: "empty" }, "The session is not connected to this server, so its watches are not shown."));
        } catch (refusal) {
            detail.append(h("p", { class: "error" }, sentence(refusal.message)));
        }
        detail.scrollIntoView({ block: "nearest" });
    }

    function refresh() {
        all.load();
        list(0);
        choose(path);
    }

    list(0);
    choose(path);
    return { move: choose, refresh, close: () => { clearTimeout(timer); all.close(); } };
}
