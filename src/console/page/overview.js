// overview.js -- shows first what an operator looks for: is it well, who leads, who lags, and how the last hour was.
import { h, fill, number, bytes, endpoint, span, milliseconds, plural, withCode } from "./dom.js";
import { chart } from "./charts.js";

/** One sentence for the whole ensemble, and how serious it is. */
function summarize(state) {
    const { server, members, problems } = state;
    const voters = members.filter((member) => member.voter);
    const serving = voters.filter((member) => member.answers).length;
    const unknown = voters.filter((member) => member.unknown).length;
    const leader = members.find((member) => member.mode === "leader");
    const level = problems.some((problem) => problem.level === "bad") ? "bad" : problems.length > 0 ? "warn" : "good";
    if (!server.serving || server.read_only) return { level: "bad", text: "This server cannot reach a quorum: nothing can be written here" };
    if (members.length <= 1) return { level, text: "This server is running standalone" };
    if (unknown > 0) return { level, text: `This server serves clients; the state of ${unknown} of ${plural(voters.length, "voter")} is unknown` };
    return { level, text: `${serving} of ${plural(voters.length, "voter")} serve${leader ? `, server ${leader.id} leads` : ""}` };
}

function problemList(problems) {
    if (problems.length === 0) return null;
    const order = [...problems.filter((one) => one.level === "bad"), ...problems.filter((one) => one.level !== "bad")];
    return h("ul", { class: "problems" }, order.map((problem) =>
        h("li", { class: problem.level }, h("strong", {}, withCode(problem.title), "."), " ", withCode(problem.help))));
}

function behind(member) {
    if (member.mode === "leader" || member.mode === "standalone") return "–";
    if (member.behind < 0) return "unknown";
    return member.behind === 0 ? "in sync" : plural(member.behind, "change");
}

function memberRow(member) {
    const id = member.id >= 0 ? `Server ${member.id}` : "Server";
    const name = h("th", { scope: "row" }, h("span", { class: "name" }, id, member.self ? h("span", { class: "tag" }, "this one") : null),
        h("small", {}, endpoint(member.host, member.port)));
    if (member.unknown)
        return h("tr", {}, name, h("td", { colspan: 5 }, h("span", { class: "state" }, "unknown"), h("small", {}, withCode(member.why))));
    if (!member.answers)
        return h("tr", { class: "bad" }, name, h("td", { colspan: 5 }, h("span", { class: "state bad" }, member.running ? "does not serve" : "does not respond"), h("small", {}, withCode(member.why))));
    return h("tr", { class: member.mode === "leader" ? "leader" : null }, name,
        h("td", {}, h("span", { class: member.mode === "leader" ? "state leads" : "state" }, member.mode === "leader" ? "leads" : member.mode),
            member.voter ? null : h("small", {}, "no vote"), member.drained ? h("small", {}, "drained") : null),
        h("td", { class: member.behind > 1000 ? "number warn" : "number" }, behind(member)),
        h("td", { class: "number wide" }, number(member.connections)),
        h("td", { class: "number wide" }, milliseconds(member.latency_ms), h("small", {}, `max ${milliseconds(member.latency_max_ms)}`)),
        h("td", { class: "wide" }, member.version));
}

function memberTable(members) {
    return h("table", { class: "members" },
        h("caption", { class: "hidden" }, "Servers of the ensemble"),
        h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Server"), h("th", { scope: "col" }, "Role"),
            h("th", { scope: "col", class: "number" }, "Behind"), h("th", { scope: "col", class: "number wide" }, "Connections"),
            h("th", { scope: "col", class: "number wide" }, "Latency"), h("th", { scope: "col", class: "wide" }, "Software"))),
        h("tbody", {}, members.map(memberRow)));
}

function diskText(server) {
    if (server.disk_free_bytes < 0) return ["unknown", ""];
    return [bytes(server.disk_free_bytes) + " free", server.disk_full_in_ms >= 0 ? `full in ${span(server.disk_full_in_ms)}` : "no sustained growth"];
}

function facts(server) {
    const [disk, fills] = diskText(server);
    const list = [
        ["Disk", disk, fills],
        ["Sessions", number(server.sessions), `${number(server.connections)} connected here`],
        ["Znodes", number(server.znodes), `${bytes(server.data_bytes)} · ${plural(server.ephemerals, "ephemeral")}`],
        ["Watches", number(server.watches), "set at this server"],
        ["Waiting requests", number(server.outstanding), ""],
        ["In this role for", span(server.uptime_ms), `zxid ${server.zxid}`],
    ];
    return h("dl", { class: "facts" }, list.map(([name, value, more]) => h("div", {}, h("dt", {}, name), h("dd", {}, value, h("small", {}, more || "\u00a0")))));
}

export function open(main) {
    const status = h("h1", { class: "status" }, "Querying all servers …");
    const problems = h("section", { "aria-label": "What is wrong" });
    const members = h("section", { "aria-label": "Servers", class: "card" });
    const figures = h("section", { "aria-label": "This server" });
    const charts = {
        requests: chart("Requests", (value) => `${number(Math.round(value * 10) / 10)}/s`, 1),
        latency: chart("Latency", milliseconds, 1),
        sync: chart("Log fsync", milliseconds, 1),
    };
    main.append(status, problems, members,
        h("section", { class: "charts", "aria-label": "This server in the last hour" }, Object.values(charts).map((one) => one.element)), figures);
    return {
        update(state) {
            const summary = summarize(state);
            fill(status, summary, () => [h("span", { class: `light ${summary.level}`, "aria-hidden": "true" }), summary.text]);
            fill(problems, state.problems, () => problemList(state.problems) || []);
            fill(members, state.members, () => memberTable(state.members));
            fill(figures, { ...state.server, time: 0, uptime_ms: span(state.server.uptime_ms) }, () => facts(state.server));
            const { seconds, samples } = state.history;
            const { time } = state.server;
            charts.requests.update(samples.map((one) => [one[0], one[1] / seconds]), time);
            charts.latency.update(samples.map((one) => [one[0], one[2] / 1000]), time);
            charts.sync.update(samples.map((one) => [one[0], one[3] / 1000]), time);
        },
    };
}
