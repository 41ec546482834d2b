// changes.js -- shows changes below a path as they happen, the newest first.
import { h, clock, pathForm, plural, treeLink } from "./dom.js";
import { sentence } from "./dialogs.js";

const ROWS_MAX = 500;
const words = { created: "created", deleted: "deleted", changed: "changed", children: "children changed" };

export function open(main, firstPath) {
    const { form, input } = pathForm("changes", "Follow");
    const state = h("p", { role: "status" });
    const rows = h("ol", { class: "changes", "aria-label": "Changes" });
    let source = null;
    let timer = null;
    let count = 0;
    main.append(h("h1", {}, "Changes as they happen"), h("section", { class: "card" }, form, state, rows));

    function stop() {
        clearTimeout(timer);
        if (source) source.close();
        source = null;
    }

    function add(change) {
        count++;
        rows.prepend(h("li", { class: change.type }, h("time", {}, clock(change.time)), h("span", { class: "tag" }, words[change.type] || change.type),
            h("a", { href: treeLink(change.path) }, change.path)));
        while (rows.children.length > ROWS_MAX) rows.lastChild.remove();
        state.textContent = `${plural(count, "change")} since this view was opened${count > ROWS_MAX ? `, the last ${ROWS_MAX} are shown` : ""}.`;
    }

    async function explain(path) {
        /* EventSource does not tell why it failed, so ask once more. */
        try {
            const answer = await fetch(`/api/v1/children?path=${encodeURIComponent(path)}&limit=1`);
            if (!answer.ok) state.textContent = sentence((await answer.json()).error);
        } catch {
            state.textContent = "This server does not respond. Trying again …";
        }
    }

    function follow(path) {
        stop();
        input.value = path;
        state.textContent = `Waiting for changes below ${path} …`;
        source = new EventSource(`/api/v1/live?path=${encodeURIComponent(path)}`);
        source.addEventListener("change", (event) => add(JSON.parse(event.data)));
        const again = () => {
            stop();
            explain(path);
            timer = setTimeout(() => follow(path), 3000);
        };
        source.addEventListener("lost", again);
        source.addEventListener("error", again);
    }

    follow(firstPath);
    return { move: (path) => { rows.replaceChildren(); count = 0; follow(path); }, close: stop };
}
