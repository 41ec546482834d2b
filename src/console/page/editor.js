// editor.js -- edits a value as text or in hexadecimal, and keeps the bytes that a text field would lose.
import { h } from "./dom.js";
import { field } from "./dialogs.js";
import { textOf } from "./values.js";

const encode = (text) => new TextEncoder().encode(text);

/** The bytes that a text of hexadecimal digits stands for. */
function bytesOfHex(text) {
    const digits = text.replace(/\s+/g, "");
    if (!/^[0-9a-f]*$/i.test(digits) || digits.length % 2 !== 0) throw new Error("Write two hexadecimal digits for each byte");
    return Uint8Array.from(digits.match(/../g) || [], (pair) => parseInt(pair, 16));
}

// A text field has only line feeds. `write` makes its content from the bytes, and `read` does the reverse.
const forms = {
    lf: { name: "Text", write: textOf, read: encode },
    crlf: { name: "Text with CRLF line ends", write: textOf, read: (text) => encode(text.replaceAll("\n", "\r\n")) },
    hex: {
        name: "Hexadecimal", read: bytesOfHex,
        write: (value) => Array.from(value, (byte) => byte.toString(16).padStart(2, "0")).join(" ").replace(/(.{47}) /g, "$1\n"),
    },
};

/** The first form that keeps all bytes of VALUE. */
function formOf(value) {
    const text = textOf(value);
    if (text === null) return "hex";
    if (!text.includes("\r")) return "lf";
    return /[\r\n]/.test(text.replaceAll("\r\n", "")) ? "hex" : "crlf";
}

/** The fields for VALUE, and `read()`, which returns the bytes that they have now. */
export function editor(value = new Uint8Array()) {
    const area = h("textarea", { name: "value", rows: 12, spellcheck: "false", onpaste: paste });
    const choice = h("select", { "aria-label": "Form of the value", onchange: convert },
        Object.entries(forms).map(([key, { name }]) => h("option", { value: key }, name)));
    let form = null;
    const read = () => forms[form].read(area.value);

    function show(bytes, wanted = formOf(bytes)) {
        choice.value = form = wanted;
        area.value = forms[form].write(bytes);
    }

    /** Between the forms of text, the line ends change. From or to hexadecimal, the bytes stay. */
    function convert() {
        try {
            if (form === "hex") show(read());
            else show(read(), choice.value);
        } catch {
            choice.value = form; // the digits are incomplete, which Save reports
        }
    }

    /** Pasted lines take the line ends of the lines around them. If there are none, they keep their own. */
    function paste(event) {
        const pasted = event.clipboardData.getData("text/plain");
        const [before, after] = [area.value.slice(0, area.selectionStart), area.value.slice(area.selectionEnd)];
        const hasOtherLineEnds = /[\r\n]/.test(pasted) && formOf(encode(pasted)) !== form;
        if (form === "hex" || !hasOtherLineEnds || (before + after).includes("\n")) return;
        event.preventDefault();
        show(encode(before + pasted + after));
        area.dispatchEvent(new Event("input", { bubbles: true }));
    }

    show(value);
    return { fields: [field("Value", area), choice], read };
}
