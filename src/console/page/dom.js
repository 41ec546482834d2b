// dom.js -- makes elements, and formats numbers and times.
//
// Everything that comes from a server reaches the page as text nodes or attributes, never as markup.

/** Make an element. Props that begin with "on" are listeners, the others attributes; null and false leave them out. */
export function h(tag, props, ...children) {
    const element = document.createElement(tag);
    set(element, props);
    element.append(...flat(children));
    return element;
}

const SVG = "http://www.w3.org/2000/svg";

export function svg(tag, props, ...children) {
    const element = document.createElementNS(SVG, tag);
    set(element, props);
    element.append(...flat(children));
    return element;
}

function set(element, props) {
    for (const [name, value] of Object.entries(props || {})) {
        if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
        else if (value !== null && value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : value);
    }
}

/** TEXT with control characters, and those that reorder text, spelt out: no name can pass for another. */
function masked(text) {
    return text.replace(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u206f\ufeff]/g, (character) => {
        const code = character.charCodeAt(0).toString(16);
        return code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`;
    });
}

function flat(children) {
    return children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false).map((child) =>
        child instanceof Node ? child : document.createTextNode(masked(String(child))));
}

/** Note the focus if it is inside ROOT. Returns a function that restores it after a redraw: to the same element, to
 * the one that has replaced it, or else to FALLBACK(). */
export function markFocus(root, fallback = () => root) {
    const old = document.activeElement;
    if (old === root || !root.contains(old)) return () => {};
    const identity = (element) => element.getAttribute("href") ?? element.getAttribute("aria-label") ?? element.textContent;
    const twins = () => [...root.querySelectorAll(old.localName)].filter((element) => identity(element) === identity(old));
    const place = twins().indexOf(old);
    return () => {
        if (document.activeElement !== document.body) return;
        const candidates = old.isConnected ? [old] : twins();
        const target = candidates[place] ?? candidates[0] ?? fallback();
        if (target.tabIndex < 0) target.tabIndex = -1;
        target.focus({ preventScroll: true });
    };
}

const keys = new WeakMap();

/** Replace the content of ELEMENT, but only if KEY differs from the last one. The focus stays where it was. */
export function fill(element, key, make) {
    const text = JSON.stringify(key);
    if (keys.get(element) === text) return;
    const restoreFocus = markFocus(element);
    element.replaceChildren(...flat([make()]));
    keys.set(element, text);
    restoreFocus();
}

const whole = new Intl.NumberFormat("en");

export function number(value) {
    return whole.format(value);
}

export function bytes(value) {
    if (value < 0) return "unknown";
    const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
    let unit = 0;
    while (value >= 1024 && unit < units.length - 1) {
        value /= 1024;
        unit++;
    }
    return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

/** A time span in its two largest units: "3 d 4 h". */
export function span(ms) {
    const parts = [["d", 86400000], ["h", 3600000], ["min", 60000], ["s", 1000]];
    const first = parts.findIndex(([, size]) => ms >= size);
    if (first < 0) return "0 s";
    const [name, size] = parts[first];
    const next = parts[first + 1];
    const rest = next ? Math.floor((ms % size) / next[1]) : 0;
    return `${Math.floor(ms / size)} ${name}${rest > 0 ? ` ${rest} ${next[0]}` : ""}`;
}

export function milliseconds(value) {
    return value < 0.05 ? "0 ms" : value < 10 ? `${value.toFixed(1)} ms` : `${number(Math.round(value))} ms`;
}

export function clock(ms) {
    return new Date(ms).toLocaleTimeString("en-GB");
}

const two = (n) => String(n).padStart(2, "0");

function zoneAt(ms) {
    const east = -new Date(ms).getTimezoneOffset();
    return `${east < 0 ? "-" : "+"}${two(Math.floor(Math.abs(east) / 60))}:${two(Math.abs(east) % 60)}`;
}

/** The time of day with the browser's zone: "14:03:07 +08:00". */
export function zonedClock(ms) {
    return `${clock(ms)} ${zoneAt(ms)}`;
}

/** The same with milliseconds, so that a restore to the time of a change includes that change. */
export function exactClock(ms) {
    return `${clock(ms)}.${String(new Date(ms).getMilliseconds()).padStart(3, "0")} ${zoneAt(ms)}`;
}

/** Date and exact time, in a form that the server and zktool read. */
export function date(ms) {
    const at = new Date(ms);
    return `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${exactClock(ms)}`;
}

export function plural(count, one, many) {
    return `${number(count)} ${count === 1 ? one : many || one + "s"}`;
}

/** HOST with its PORT, if it has one. A narrow column breaks only a long hostname, and never the port. */
export function endpoint(host, port) {
    return h("span", { class: "endpoint" }, port > 0 && host.includes(":") && !host.startsWith("[") ? `[${host}]` : host,
        port > 0 ? h("span", { class: "port" }, `:${port}`) : null);
}

/** A server's message, with the commands that it quotes in backticks shown as code, and links to the manual.
 * Paths stay as they are. */
export function withCode(text) {
    return (text || "").split(/(\/\S*|`[^`]+`|\b[a-z-]+\.md\b)/).map((part, index) => {
        if (index % 2 === 0 || part.startsWith("/")) return part;
        return part.startsWith("`") ? h("code", {}, part.slice(1, -1)) : h("a", { href: "#/manual/" + part, target: "_blank" }, part);
    });
}

/** The NAME of a znode, with spaces that could be overlooked made visible. A percent-encoded name, as Dubbo has them,
 * is followed by its decoded form. */
export function znodeName(name) {
    let decoded = name;
    try {
        decoded = decodeURIComponent(name);
    } catch { /* it is not percent-encoded */ }
    return [name.replace(/^ +| +$| {2,}/g, (spaces) => "␣".repeat(spaces.length)),
        decoded === name ? null : h("span", { class: "decoded" }, short(decoded, 200))];
}

/** What a watch is for, in words. */
export function watched({ data, children, recursive, persistent, above }) {
    return [data && "data", children && "children", recursive && (above ? `all below ${above}` : "all below")].filter(Boolean).join(", ")
        + (persistent ? " (persistent)" : "");
}

/** The address of VIEW for PATH in this page. */
export function viewLink(view, path) {
    return `#/${view}` + path.split("/").map(encodeURIComponent).join("/");
}

export function treeLink(path) {
    return viewLink("tree", path);
}

/** TEXT, cut in its middle if it is longer than MAX; the whole of it is the tooltip. */
export function short(text, max = 90) {
    const characters = [...text];
    if (characters.length <= max) return text;
    return h("span", { title: text }, characters.slice(0, max / 2).join(""), "…", characters.slice(-max / 2).join(""));
}

export function pathLink(path, view = "tree") {
    return h("a", { class: "name", href: viewLink(view, path) }, short(path));
}

/** A form with a field for a path, which leads to VIEW of it. */
export function pathForm(view, button, ...more) {
    const input = h("input", { type: "text", class: "find", "aria-label": "Path", spellcheck: "false", autocapitalize: "none" });
    const form = h("form", {
        class: "line",
        onsubmit: (event) => {
            event.preventDefault();
            const link = viewLink(view, input.value.trim().replace(/^\/?/, "/"));
            if (link === location.hash) window.dispatchEvent(new Event("hashchange"));
            else location.hash = link;
        },
    }, input, more, h("button", { type: "submit" }, button));
    return { form, input };
}
