// app.js -- shows the view that the address names, who is logged in, and the server's role.
import { h, markFocus, viewLink } from "./dom.js";
import * as api from "./api.js";
import * as loader from "./loader.js";
import * as overview from "./overview.js";
import * as tree from "./tree.js";
import * as history from "./history.js";
import * as top from "./top.js";
import * as sizes from "./sizes.js";
import * as locks from "./locks.js";
import * as sessions from "./sessions.js";
import * as changes from "./changes.js";
import * as settings from "./settings.js";
import * as manual from "./manual.js";
import { endedNotice, openForm, openLogin, sentence } from "./dialogs.js";

const views = { overview, tree, history, top, sizes, locks, sessions, changes, settings, manual };
const titles = { overview: "Overview", tree: "Tree", history: "History", top: "Top", sizes: "Sizes", locks: "Locks", sessions: "Sessions", changes: "Changes", settings: "Settings", manual: "Manual" };
const main = document.getElementById("main");
let current = null;

/** The view and its argument in an address such as "#/tree/app/config". */
function read(hash) {
    const [, name = "", ...rest] = hash.split("/");
    const view = Object.hasOwn(views, name) ? name : "overview";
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
    document.querySelector(`nav a[data-keeps-path][data-view=${view}]`)?.setAttribute("href", viewLink(view, path));
    document.title = `${view === "tree" ? path : titles[view]} · Paddock`;
    if (current && current.name === view) {
        current.view.move?.(path);
        return;
    }
    current?.view.close?.();
    loader.closeAll();
    main.replaceChildren();
    current = { name: view, view: views[view].open(main, path) };
    if (view === "overview") heartbeat.reload();
}

function showMe() {
    document.getElementById("login").textContent = api.me.login ? `Log out ${api.me.login}` : "Log in";
    document.body.classList.toggle("login-ended", Boolean(api.me.ended));
}

document.querySelector(".freshness").prepend(endedNotice());

document.getElementById("login").addEventListener("click", () => {
    if (api.me.login) api.logout().catch((refusal) => openForm("Log out", h("p", { class: "error" }, sentence(refusal.message)), "Close", () => {}));
    else openLogin();
});
document.querySelector(".skip").addEventListener("click", (event) => {
    event.preventDefault();
    main.focus();
});
api.onLogin(showMe);
window.addEventListener("hashchange", () => {
    const restoreFocus = markFocus(main); // the link or button that has led here may be replaced
    show();
    restoreFocus();
});

// The heartbeat reads the overview, for the line in the head and for the first view.
const heartbeat = loader.start({
    read: ({ get }) => get("overview", current?.name === "overview" ? { history: 1 } : {}),
    show: (state) => {
        const { server } = state;
        const name = server.id >= 0 ? `Server ${server.id}` : "Server";
        document.getElementById("server").textContent = `${name} · ${server.serving ? server.role : "looking for a leader"}`;
        if (current?.name === "overview") current.view.update(state);
    },
});

api.refreshMe().catch(() => { /* the heartbeat reports the server */ }).then(show);
