// sessions.js -- lists the sessions at all servers and the connections of this one, and shows what a session holds.
import { h, endpoint, number, span, milliseconds, plural, treeLink, watched } from "./dom.js";
import { openAll } from "./all_sessions.js";
import { kickButton, kickNote, shown } from "./survey.js";

const EVERY_MS = 5000;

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

function sessionPart(session) {
    if (!session.known) return h("p", { class: "error" }, "This server knows no such session. It has expired, was closed, or is a local session of another server.");
    return [h("div", {}, kickButton({ session: session.session }), kickNote()), h("h3", {}, "Ephemerals"), paths(session.ephemerals, session.more_ephemerals), h("h3", {}, "Watches"),
        session.here ? paths(session.watches, session.more_watches, session.watch_kinds) : h("p", { class: "empty" }, "The session is not connected to this server, so its watches are not shown.")];
}

export function open(main, firstPath) {
    const find = h("input", { type: "search", class: "find", placeholder: "Part of an address or session id", "aria-label": "Find a session", oninput: () => later(), spellcheck: "false" });
    const local = h("div", {});
    const detail = h("section", { class: "card", "aria-label": "Session", hidden: true });
    const everywhere = h("section", { class: "card all" });
    const all = openAll(everywhere);
    let timer = null;
    let pages = 1;
    let chosen = null;
    main.append(h("h1", {}, "Sessions"), detail, everywhere, h("section", { class: "card local" }, h("h2", {}, "Connections of this server"), find, local));

    function later() {
        clearTimeout(timer);
        timer = setTimeout(() => { pages = 1; connections.reload(); }, 200);
    }

    async function read({ get }) {
        const search = find.value.trim();
        const sessions = [];
        let page = { next: 0 };
        for (let i = 0; i < pages && page.next !== null; i++) {
            page = await get("sessions", { search, from: page.next });
            sessions.push(...page.sessions);
        }
        return { ...page, sessions, search, now: Date.now() };
    }

    function draw(list) {
        return [h("p", { role: "status" }, `${plural(list.connections, "connection")}${list.search ? `, ${list.sessions.length} shown` : ""}.`),
            h("table", {}, h("caption", { class: "hidden" }, "Sessions"), h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Session"), h("th", { scope: "col" }, "Address"),
                h("th", { scope: "col", class: "number" }, "Ephemerals"), h("th", { scope: "col", class: "number wide" }, "Requests"),
                h("th", { scope: "col", class: "number wide" }, "Latency"), h("th", { scope: "col", class: "wide" }, "Last request"))),
            h("tbody", {}, list.sessions.map((session) => row(session, list.now)))),
            list.next === null ? null : h("button", { type: "button", onclick: () => { pages++; connections.reload(); } }, "Show more")];
    }

    function choose(path) {
        const id = path.slice(1);
        const content = h("div", {});
        chosen?.close();
        detail.hidden = id === "";
        if (id === "") return;
        detail.replaceChildren(h("h2", {}, `Session ${id}`), content);
        chosen = shown(content, ({ get }) => get("session", { id }), sessionPart, { everyMs: EVERY_MS });
        detail.scrollIntoView({ block: "nearest" });
    }

    const connections = shown(local, read, draw, { everyMs: EVERY_MS });
    choose(firstPath);
    return { move: choose, close: () => { clearTimeout(timer); all.close(); } };
}
