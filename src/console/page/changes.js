// changes.js -- shows changes below a path as they happen, the newest first.
import { h, clock, pathForm, plural, treeLink } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import { sentence } from "./dialogs.js";

const ROWS_MAX = 500;
const words = { created: "created", deleted: "deleted", changed: "changed", children: "children changed" };

export function open(main, path) {
    const { form, input } = pathForm("changes", "Follow");
    const state = h("p", { role: "status" });
    const rows = h("ol", { class: "changes", "aria-label": "Changes" });
    let count = 0;
    main.append(h("h1", {}, "Changes as they happen"), h("section", { class: "card" }, form, state, rows));

    function describe() {
        state.textContent = count === 0 ? `Waiting for changes below ${path} …`
            : `${plural(count, "change")} since this view was opened${count > ROWS_MAX ? `, the last ${ROWS_MAX} are shown` : ""}.`;
    }

    function add(change) {
        count++;
        rows.prepend(h("li", { class: change.type }, h("time", {}, clock(change.time)), h("span", { class: "tag" }, words[change.type] || change.type),
            h("a", { href: treeLink(change.path) }, change.path)));
        while (rows.children.length > ROWS_MAX) rows.lastChild.remove();
        describe();
    }

    /** Open the stream. The loader calls this again after an interruption, a login and a logout. */
    async function read({ get, signal }) {
        try {
            await api.stream("live", { path }, { change: add }, { signal, ended: (refusal) => source.interrupt(refusal) });
        } catch (refusal) {
            await get("children", { path, limit: 1 }); // EventSource does not tell why it failed
            throw refusal;
        }
    }

    const source = loader.source({
        read, isLive: true, show: describe,
        fail: (refusal) => {
            state.textContent = sentence(refusal.message);
            if (!refusal.isTransient) source.interrupt(refusal);
        },
        clear: () => {
            input.value = path;
            state.textContent = "Connecting …";
            rows.replaceChildren();
            count = 0;
        },
    });
    source.restart();
    return { move: (next) => { path = next; source.restart(); } };
}
