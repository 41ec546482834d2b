// values.js -- turns the bytes of a value into text, indented JSON or hexadecimal lines.

export const SHOWN_MAX = 200000; // bytes of a value that are shown
const INDENTS_MAX = 40;

export function decode(base64) {
    const text = atob(base64);
    return Uint8Array.from(text, (c) => c.charCodeAt(0));
}

/** The text of BYTES, or null if they are not UTF-8 or hold control characters. */
export function textOf(value) {
    try {
        const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(value);
        return /[\u0000-\u0008\u000e-\u001f]/.test(text) ? null : text;
    } catch {
        return null;
    }
}

/** TEXT with lines and indentation if it is JSON, else null. Only white space changes: parsed and printed again, a number
 * would be rounded, and keys would be sorted or merged. */
export function jsonOf(text) {
    if (text === null || text.length > SHOWN_MAX || !/^\s*[[{]/.test(text)) return null;
    try {
        JSON.parse(text);
    } catch {
        return null;
    }
    let depth = 0;
    const line = () => "\n" + "  ".repeat(Math.min(depth, INDENTS_MAX));
    return text.replace(/"(?:[^"\\]|\\.)*"|\[\s*\]|\{\s*\}|[[\]{},:]|\s+/g, (token) => {
        if (token[0] === '"') return token;
        if (token === "[" || token === "{") {
            depth++;
            return token + line();
        }
        if (token === "]" || token === "}") {
            depth--;
            return line() + token;
        }
        return token === "," ? "," + line() : token === ":" ? ": " : token.replace(/\s/g, "");
    });
}

/** Lines of 16 bytes: offset, bytes, and characters where they are printable. */
export function hexOf(value) {
    const lines = [];
    for (let i = 0; i < value.length; i += 16) {
        const part = [...value.slice(i, i + 16)];
        const codes = part.map((byte) => byte.toString(16).padStart(2, "0"));
        lines.push(`${i.toString(16).padStart(6, "0")}  ${codes.slice(0, 8).join(" ").padEnd(23)}  ${codes.slice(8).join(" ").padEnd(23)}  `
            + part.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : ".")).join(""));
    }
    return lines.join("\n");
}
