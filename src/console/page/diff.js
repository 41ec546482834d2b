// diff.js -- shows how two values differ, line by line: as JSON if both are that, else as text, else in hexadecimal.
import { h, bytes, plural } from "./dom.js";
import { SHOWN_MAX, decode, hexOf, jsonOf, textOf } from "./values.js";

const CONTEXT = 2; // unchanged lines around a change
const PAIRS_MAX = 250000; // of lines that are compared; with more, all between the first and last difference is replaced
const LINE_MAX = 240; // characters

/** The lines of both VALUES, in the form that suits them; one that is null has none. */
function linesOf(values) {
    const there = values.filter((value) => value !== null);
    const isSuited = (form) => there.every((value) => form(value) !== null);
    const asJson = (value) => jsonOf(textOf(value));
    let form = [asJson, textOf].find(isSuited) || ((value) => hexOf(value.slice(0, SHOWN_MAX)));
    if (form === asJson && there.length === 2 && asJson(there[0]) === asJson(there[1])) form = textOf; // only white space differs
    const texts = values.map((value) => (value === null || value.length === 0 ? null : form(value)));
    const endAlike = texts.every((text) => text === null || text.endsWith("\n"));
    return texts.map((text) => (text === null ? [] : (endAlike ? text.slice(0, -1) : text).split("\n")));
}

/** How many items A and B have in common at their beginning, and after that at their end. */
function common(a, b) {
    const least = Math.min(a.length, b.length);
    let head = 0;
    let tail = 0;
    while (head < least && a[head] === b[head]) head++;
    while (head + tail < least && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
    return [head, tail];
}

/** The steps [sign, line] from A to B that keep a longest common subsequence. */
function align(a, b) {
    if (a.length * b.length > PAIRS_MAX || a.length * b.length === 0) return [...a.map((line) => ["-", line]), ...b.map((line) => ["+", line])];
    const width = b.length + 1;
    const kept = new Uint16Array((a.length + 1) * width); // of the lines from i and j on
    for (let i = a.length - 1; i >= 0; i--)
        for (let j = b.length - 1; j >= 0; j--)
            kept[i * width + j] = a[i] === b[j] ? kept[(i + 1) * width + j + 1] + 1 : Math.max(kept[(i + 1) * width + j], kept[i * width + j + 1]);
    const steps = [];
    for (let i = 0, j = 0; i < a.length || j < b.length;) {
        if (i < a.length && a[i] === b[j]) {
            steps.push([" ", a[i++]]);
            j++;
        } else if (j === b.length || (i < a.length && kept[(i + 1) * width + j] >= kept[i * width + j + 1])) steps.push(["-", a[i++]]);
        else steps.push(["+", b[j++]]);
    }
    return steps;
}

function stepsOf(a, b) {
    const [head, tail] = common(a, b);
    const same = (lines) => lines.map((line) => [" ", line]);
    return same(a.slice(0, head)).concat(align(a.slice(head, a.length - tail), b.slice(head, b.length - tail)), same(a.slice(a.length - tail)));
}

function cut(text, max) {
    return text.length > max ? text.slice(0, max) + "…" : text;
}

/** LINE, with the part marked in which it differs from OTHER, if it has replaced one. A long one is cut around that. */
function marked(line, other) {
    if (other === undefined) return cut(line, LINE_MAX);
    const characters = [...line];
    const [head, tail] = common(characters, [...other]);
    const part = (from, to) => characters.slice(from, to).join("");
    const side = LINE_MAX / 4;
    return [head > side ? "…" + part(head - side, head) : part(0, head), h("mark", {}, cut(part(head, characters.length - tail), 2 * side)),
        cut(part(characters.length - tail), side)];
}

/** The line that the one at PLACE replaces or is replaced by, where as many lines go as come. */
function partnerOf(steps, place) {
    let first = place;
    let end = place;
    while (first > 0 && steps[first - 1][0] !== " ") first--;
    while (end < steps.length && steps[end][0] !== " ") end++;
    const half = (end - first) / 2;
    if (!Number.isInteger(half) || steps[first + half - 1][0] !== "-" || steps[first + half][0] !== "+") return undefined;
    return steps[place < first + half ? place + half : place - half][1];
}

/** How the lines A become B, in at most LINES_MAX lines, and then a button for more. */
export function diffLines(a, b, linesMax) {
    const steps = stepsOf(a, b);
    const isShown = (place) => steps.slice(Math.max(0, place - CONTEXT), place + CONTEXT + 1).some(([sign]) => sign !== " ");
    const element = h("div", { class: "diff" });
    let place = 0;
    while (place < steps.length && element.children.length < linesMax) {
        const first = place;
        while (place < steps.length && !isShown(place)) place++;
        if (place - first > 1) {
            element.append(h("small", {}, `${plural(place - first, "line")} unchanged`));
            continue;
        }
        const [sign, line] = steps[first];
        element.append(h({ "-": "del", "+": "ins", " ": "span" }[sign], {}, marked(line, sign === " " ? undefined : partnerOf(steps, first))));
        place = first + 1;
    }
    if (place < steps.length) element.append(h("small", {}, h("a", {
        href: "#", role: "button",
        onclick: (event) => {
            event.preventDefault();
            element.replaceWith(diffLines(a, b, linesMax + 500));
        },
    }, plural(steps.length - place, "more line"))));
    return element;
}

/** How the value BEFORE becomes AFTER. Each is base64, null for no data, or undefined where there is none to show. */
export function diff(before, after, linesMax = 14) {
    const values = [before, after].map((value) => (value === undefined ? null : decode(value || "")));
    if (before === after) return h("p", { class: "by" }, "The value is the same.");
    if (before === null && after === "") return h("p", { class: "by" }, "No data (null) becomes an empty value.");
    if (before === "" && after === null) return h("p", { class: "by" }, "An empty value becomes no data (null).");
    if (values.every((value) => value === null || value.length === 0)) return null;
    const [a, b] = linesOf(values);
    if (a.length === b.length && common(a, b)[0] === a.length) return h("p", { class: "by" }, `They differ after their first ${bytes(SHOWN_MAX)}.`);
    return diffLines(a, b, linesMax);
}
