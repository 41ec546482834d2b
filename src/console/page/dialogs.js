// dialogs.js -- asks for a login, or whether something is really meant.
import { h, markFocus, withCode } from "./dom.js";
import * as api from "./api.js";

const mainDialog = document.getElementById("dialog");
const loginDialog = document.getElementById("login-dialog"); // opens above the other one, which keeps its text
let restoreFocus = () => {}; // a refresh may replace the button that opened the dialog
let reasonToStay = () => null; // why the main dialog must not be dismissed now

/** True if the main dialog must stay open; it then shows why. */
function insists() {
    const reason = reasonToStay();
    if (reason !== null) mainDialog.querySelector(".staying").textContent = reason;
    return reason !== null;
}

/** A notice with a button to log in. The style sheet shows it only while a login has ended. */
export function endedNotice() {
    return h("p", { class: "note ended", role: "alert" }, "Your login has ended. ",
        h("button", { type: "button", onclick: openLogin }, "Log in again"));
}

/** Open a dialog with a form. SUBMIT(form data) may throw: its message is shown, and the dialog stays. It stays too
 * if SUBMIT has opened another one. Only Cancel discards typed text, and nothing closes the dialog soon after a change
 * was sent, unless SUBMIT ONLY_READS. Returns its button. */
export function openForm(title, fields, button, submit, { danger = false, wide = false, onlyReads = false, dialog = mainDialog } = {}) {
    const error = h("p", { class: "error", role: "alert" });
    const staying = h("p", { class: "note staying", role: "alert" });
    const action = h("button", { type: "submit", class: danger ? "danger" : "main" }, button);
    const cancel = h("button", { type: "button", onclick: () => close() }, "Cancel");
    let isEdited = false;
    const close = () => {
        isEdited = cancel.disabled = false;
        dialog.close();
    };
    const release = () => { // a hung server must not keep the user from the other views
        if (!cancel.disabled) return;
        Object.assign(cancel, { disabled: false, textContent: "Close" });
        staying.textContent = "There is no response yet. Closing this dialog does not stop the change.";
    };
    const form = h("form", {
        method: "dialog", autocomplete: "off",
        oninput: (event) => { isEdited ||= event.target.type !== "radio"; },
        onsubmit: async (event) => {
            event.preventDefault();
            error.textContent = staying.textContent = "";
            action.disabled = true;
            cancel.disabled = !onlyReads;
            const patience = setTimeout(release, api.TIMEOUT_MS);
            try {
                await submit(new FormData(form));
                if (form.isConnected) close();
            } catch (refusal) {
                error.replaceChildren(sentence(refusal.message));
            }
            clearTimeout(patience);
            staying.textContent = "";
            cancel.textContent = "Cancel";
            action.disabled = cancel.disabled = false;
            if (dialog.open && form.isConnected && document.activeElement === document.body)
                (form.querySelector("textarea, input") ?? action.previousSibling ?? action).focus();
            if (error.hasChildNodes()) error.scrollIntoView({ block: "nearest" });
        },
    }, h("h2", { id: dialog.id + "-title" }, title), dialog === mainDialog && endedNotice(), fields, error, staying,
    h("div", { class: "buttons" }, button === "Close" ? null : cancel, action));
    if (dialog === mainDialog) reasonToStay = () => {
        if (cancel.disabled) return "The change is being sent, and can no longer be stopped.";
        return isEdited ? "Your input is not saved. Press Cancel to discard it." : null;
    };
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

window.addEventListener("hashchange", () => {
    if (!insists()) mainDialog.close();
});
window.addEventListener("beforeunload", (event) => {
    if (insists()) event.preventDefault();
});
mainDialog.addEventListener("cancel", (event) => {
    if (insists()) event.preventDefault();
});
mainDialog.addEventListener("close", () => {
    if (!mainDialog.open && insists()) mainDialog.showModal(); // a browser does not let the page ignore a second Escape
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

/** A button for a change that needs RIGHT, which is "write" or "superuser". Without that it is disabled, and the view
 * shows `denialNote`. */
export function changeButton(right, text, onclick, props = {}) {
    const denial = api.me.denials[right];
    return h("button", { ...props, type: "button", onclick, disabled: denial !== null, title: denial && sentence(denial).textContent }, text);
}

/** Why the buttons that need RIGHT are disabled, and the way on; null if they are not. WHAT names them. */
export function denialNote(right, what) {
    const denial = api.me.denials[right];
    return denial && h("p", { class: "denial faint" }, sentence(`${what} is disabled: ${denial}`));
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
        field("Name", h("input", { name: "name", required: true, pattern: "\\S(.*\\S)?", title: "A name without a space at its start or end",
            autocomplete: "username", spellcheck: "false", autocapitalize: "none" })),
        password,
        api.me.superuser_help ? h("p", { class: "faint" }, sentence(`To act as the superuser, ${api.me.superuser_help}`)) : null,
        offered.length < 2 ? null : offered.map((scheme) => h("label", { class: "check" }, h("input", {
            type: "radio", name: "scheme", value: scheme, checked: scheme === first,
            onchange: () => { password.querySelector("small").textContent = schemes[scheme][1]; },
        }), schemes[scheme][0])),
        certificate && !refusal ? h("p", {}, h("button", {
            type: "button",
            onclick: () => api.loginByCertificate().then(() => loginDialog.close(),
                (failure) => loginDialog.querySelector(".error")?.replaceChildren(sentence(failure.message))),
        }, "Use the certificate ", certificate)) : null,
    ], "Log in", (data) => api.login(data.get("scheme") || first, data.get("name"), data.get("password")), { dialog: loginDialog, onlyReads: true });
}
