// dialogs.js -- asks for a login, or whether something is really meant.
import { h, markFocus, withCode } from "./dom.js";
import * as api from "./api.js";

const mainDialog = document.getElementById("dialog");
const loginDialog = document.getElementById("login-dialog"); // opens above the other one, which keeps its text
let restoreFocus = () => {}; // a refresh may replace the button that opened the dialog

/** A notice with a button to log in. The style sheet shows it only while a login has ended. */
export function endedNotice() {
    return h("p", { class: "note ended", role: "alert" }, "Your login has ended. ",
        h("button", { type: "button", onclick: openLogin }, "Log in again"));
}

/** Open a dialog with a form. SUBMIT(form data) may throw: its message is shown, and the dialog stays. It stays too
 * if SUBMIT has opened another one. Returns its button. */
export function openForm(title, fields, button, submit, { danger = false, wide = false, dialog = mainDialog } = {}) {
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
                error.replaceChildren(sentence(refusal.message));
            }
            action.disabled = false;
            if (dialog.open && form.isConnected && document.activeElement === document.body)
                (form.querySelector("textarea, input") ?? action.previousSibling ?? action).focus();
        },
    }, h("h2", { id: dialog.id + "-title" }, title), dialog === mainDialog && endedNotice(), fields, error,
    h("div", { class: "buttons" }, button === "Close" ? null : h("button", { type: "button", onclick: () => dialog.close() }, "Cancel"), action));
    dialog.replaceChildren(form);
    dialog.classList.toggle("broad", wide);
    if (!dialog.open) {
        if (dialog === mainDialog) restoreFocus = markFocus(document.getElementById("main"));
        dialog.showModal();
    }
    const first = danger ? null : form.querySelector("input, textarea");
    (first || (wide || danger ? action.previousSibling : action)).focus(); // a key that is still down confirms nothing
    return action;
}

window.addEventListener("hashchange", () => mainDialog.close());
mainDialog.addEventListener("close", () => {
    if (mainDialog.open) return;
    if (mainDialog.contains(document.activeElement)) document.activeElement.blur();
    restoreFocus();
});
loginDialog.addEventListener("close", () => {
    if (loginDialog.open) return;
    loginDialog.replaceChildren(); // it has the password
    if (mainDialog.open) (mainDialog.querySelector("textarea, input") ?? mainDialog.querySelector(".buttons button")).focus();
});

/** An element with the message TEXT as a sentence. */
export function sentence(text) {
    const whole = text.charAt(0).toUpperCase() + text.slice(1);
    return h("span", {}, withCode(/[.!?]$/.test(whole) ? whole : whole + "."));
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
        openForm("Log in", h("p", {}, sentence(refusal)), "Close", () => {}, { dialog: loginDialog });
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
            onclick: () => api.loginByCertificate().then(() => loginDialog.close(),
                (failure) => loginDialog.querySelector(".error")?.replaceChildren(sentence(failure.message))),
        }, "Use the certificate ", certificate)) : null,
    ], "Log in", (data) => api.login(data.get("scheme") || first, data.get("name"), data.get("password")), { dialog: loginDialog });
}
