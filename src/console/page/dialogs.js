// dialogs.js -- asks for a login, or whether something is really meant.
import { h, markFocus } from "./dom.js";
import * as api from "./api.js";

const dialog = document.getElementById("dialog");
let restoreFocus = () => {}; // a refresh may replace the button that opened the dialog

/** Open a dialog with a form. SUBMIT(form data) may throw: its message is shown, and the dialog stays. It stays too
 * if SUBMIT has opened another one. Returns its button. */
export function openForm(title, fields, button, submit, { danger = false, wide = false } = {}) {
    const error = h("p", { class: "error", role: "alert" });
    const action = h("button", { type: "submit", class: danger ? "danger" : "main" }, button);
    const form = h("form", {
        method: "dialog", autocomplete: "off",
        onsubmit: async (event) => {
            event.preventDefault();
            error.textContent = "";
            action.disabled = true;
            try {
                await submit(new FormData(form));
                if (form.isConnected) dialog.close();
            } catch (refusal) {
                error.textContent = sentence(refusal.message);
            }
            action.disabled = false;
        },
    }, h("h2", { id: "dialog-title" }, title), fields, error,
    h("div", { class: "buttons" }, button === "Close" ? null : h("button", { type: "button", onclick: () => dialog.close() }, "Cancel"), action));
    dialog.replaceChildren(form);
    dialog.classList.toggle("broad", wide);
    if (!dialog.open) {
        restoreFocus = markFocus(document.getElementById("main"));
        dialog.showModal();
    }
    const first = form.querySelector("input, textarea");
    (first || (wide ? action.previousSibling : action)).focus(); // a key that is still down confirms no preview
    return action;
}

window.addEventListener("hashchange", () => dialog.close());
dialog.addEventListener("close", () => {
    if (dialog.open) return;
    if (dialog.contains(document.activeElement)) document.activeElement.blur();
    restoreFocus();
});

export function sentence(text) {
    const whole = text.charAt(0).toUpperCase() + text.slice(1);
    return /[.!?]$/.test(whole) ? whole : whole + ".";
}

export function field(label, input, hint) {
    return h("label", { class: "field" }, h("span", {}, label), input, hint ? h("small", {}, hint) : null);
}

const schemes = {
    digest: ["Digest", "A user name and password, as for addauth digest. ACLs determine what this user may do."],
    sasl: ["SASL", "A user from the server's JAAS file."],
};

export function openLogin() {
    const { certificate, refusal, schemes: offered } = api.me;
    if (offered.length === 0 && refusal) {
        openForm("Log in", h("p", {}, sentence(refusal)), "Close", () => {});
        return;
    }
    const first = offered[0] || "digest";
    const password = field("Password", h("input", { name: "password", type: "password", required: true, autocomplete: "current-password" }), schemes[first][1]);
    openForm("Log in", [
        field("Name", h("input", { name: "name", required: true, autocomplete: "username", spellcheck: "false", autocapitalize: "none" })),
        password,
        offered.length < 2 ? null : offered.map((scheme) => h("label", { class: "check" }, h("input", {
            type: "radio", name: "scheme", value: scheme, checked: scheme === first,
            onchange: () => { password.querySelector("small").textContent = schemes[scheme][1]; },
        }), schemes[scheme][0])),
        certificate && !refusal ? h("p", {}, h("button", {
            type: "button",
            onclick: async () => {
                await api.loginByCertificate();
                dialog.close();
            },
        }, "Use the certificate ", certificate)) : null,
    ], "Log in", (data) => api.login(data.get("scheme") || first, data.get("name"), data.get("password")));
}
