// app.js -- shows the view that the address names, who is logged in, and whether the server answers.
import * as api from "./api.js";
import * as overview from "./overview.js";
import * as tree from "./tree.js";
import * as history from "./history.js";
import * as top from "./top.js";
import * as sizes from "./sizes.js";
import * as locks from "./locks.js";
import * as sessions from "./sessions.js";
import * as changes from "./changes.js";
import * as settings from "./settings.js";
import { openLogin } from "./dialogs.js";

const views = { overview, tree, history, top, sizes, locks, sessions, changes, settings };
const titles = { overview: "Overview", tree: "Tree", history: "History", top: "Top", sizes: "Sizes", locks: "Locks", sessions: "Sessions", changes: "Changes", settings: "Settings" };
const main = document.getElementById("main");
const trouble = document.getElementById("trouble");
let current = null;

/** The view and its argument in an address such as "#/tree/app/config". */
function read(hash) {
    const [, name = "", ...rest] = hash.split("/");
    const view = name in views ? name : "overview";
    let path = "/" + rest.join("/");
    try {
        path = "/" + rest.map(decodeURIComponent).join("/");
    } catch { /* a % that is none: take it as it is */ }
    return { view, path: path.length > 1 ? path.replace(/\/$/, "") : path };
}

function show() {
    const { view, path } = read(location.hash);
    for (const link of document.querySelectorAll("nav a"))
        if (link.dataset.view === view) link.setAttribute("aria-current", "page");
        else link.removeAttribute("aria-current");
    document.title = `${view === "tree" ? path : titles[view]} · Paddock`;
    if (current && current.name === view && current.view.move) {
        current.view.move(path);
        return;
    }
    if (current && current.view.close) current.view.close();
    main.replaceChildren();
    current = { name: view, view: views[view].open(main, path) };
}

/** Say in one line at the top that something does not work; "" when it works again. */
export function report(text) {
    if (trouble.textContent !== text) trouble.textContent = text;
    trouble.hidden = text === "";
}

function showMe() {
    const button = document.getElementById("login");
    button.textContent = api.me.login ? `Log out ${api.me.login}` : "Log in";
    if (current && current.view.refresh) current.view.refresh();
}

document.getElementById("login").addEventListener("click", () => {
    if (api.me.login) api.logout().catch((refusal) => report(refusal.message));
    else openLogin();
});
document.querySelector(".skip").addEventListener("click", (event) => {
    event.preventDefault();
    main.focus();
});
api.onLogin(showMe);
window.addEventListener("hashchange", show);

/** Poll the overview for the line in the head and the first view, every two seconds while the page is visible. */
async function poll() {
    if (!document.hidden) {
        const began = performance.now();
        try {
            const isOverview = current && current.name === "overview";
            const state = await api.get("overview", isOverview ? { history: 1 } : {});
            const { server } = state;
            const name = server.id >= 0 ? `Server ${server.id}` : "Server";
            document.getElementById("server").textContent = `${name} · ${server.serving ? server.role : "looking for a leader"}`;
            report("");
            if (isOverview && current.name === "overview") current.view.update(state);
        } catch (refusal) {
            report(refusal.status === 0
                ? "This server does not respond. The last known state is shown; retrying every two seconds."
                : refusal.message);
        }
        setTimeout(poll, Math.max(200, 2000 - (performance.now() - began)));
        return;
    }
    setTimeout(poll, 1000);
}

api.refreshMe().catch((refusal) => report(refusal.message)).then(() => {
    show();
    poll();
});
