// charts.js -- draws one figure over the last hour as a curve, with its scale, present value and value under the pointer.
import { h, svg, clock } from "./dom.js";

const WIDTH = 600;
const HEIGHT = 110;
const SPANS = [5, 10, 15, 30, 60]; // minutes that a chart may show

/** The least round number (1, 2 or 5 times a power of ten) that is not below VALUE. */
function roundUp(value) {
    const power = 10 ** Math.floor(Math.log10(value));
    return [1, 2, 5, 10].map((factor) => factor * power).find((round) => round >= value * 0.9999);
}

/** A chart with `update(points, now)`, where a point is [time, value] and null breaks the curve. */
export function chart(title, format, least) {
    const value = h("strong", {});
    const area = svg("path", { class: "area" });
    const line = svg("path", { class: "line" });
    const mark = svg("line", { class: "mark", y1: 16, y2: HEIGHT, visibility: "hidden" });
    const picture = svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT + 1}`, preserveAspectRatio: "none", role: "img" },
        svg("line", { class: "grid", x1: 0, x2: WIDTH, y1: 16, y2: 16 }),
        svg("line", { class: "grid", x1: 0, x2: WIDTH, y1: HEIGHT, y2: HEIGHT }), area, line, mark);
    const scale = h("span", { class: "scale" });
    const begin = h("span", {});
    const element = h("figure", { class: "chart" },
        h("figcaption", {}, h("span", {}, title), value), h("div", { class: "plot" }, scale, picture),
        h("div", { class: "axis", "aria-hidden": "true" }, begin, h("span", {}, "now")));
    let points = [];
    let end = 0;
    let width = 3600000; // ms
    let pointed = null;

    const x = (time) => WIDTH - ((end - time) / width) * WIDTH;

    function say() {
        const last = pointed || points[points.length - 1];
        value.textContent = last ? format(last[1]) + (pointed ? ` at ${clock(last[0])}` : "") : "–";
    }

    function point(event) {
        const box = picture.getBoundingClientRect();
        const time = end - width * (1 - (event.clientX - box.left) / box.width);
        pointed = points.reduce((best, one) => (!best || Math.abs(one[0] - time) < Math.abs(best[0] - time) ? one : best), null);
        if (!pointed) return;
        mark.setAttribute("x1", x(pointed[0]));
        mark.setAttribute("x2", x(pointed[0]));
        mark.setAttribute("visibility", "visible");
        say();
    }

    picture.addEventListener("pointermove", point);
    picture.addEventListener("pointerleave", () => {
        pointed = null;
        mark.setAttribute("visibility", "hidden");
        say();
    });

    function update(newPoints, now) {
        points = newPoints;
        end = now;
        const minutes = points.length > 0 ? (now - points[0][0]) / 60000 : 0;
        const shown = SPANS.find((one) => one >= minutes) || 60;
        width = shown * 60000;
        begin.textContent = shown === 60 ? "1 h ago" : `${shown} min ago`;
        const highest = roundUp(Math.max(least, ...points.map((one) => one[1])));
        const y = (number) => HEIGHT - (number / highest) * (HEIGHT - 16);
        let path = "";
        let filled = "";
        let before = null;
        for (const [time, number] of points) {
            const at = `${x(time).toFixed(1)} ${y(number).toFixed(1)}`;
            const isNew = before === null || time - before > 60000;
            if (isNew && before !== null) filled += `V${HEIGHT}Z`;
            path += (isNew ? "M" : "L") + at;
            filled += isNew ? `M${x(time).toFixed(1)} ${HEIGHT}L${at}` : `L${at}`;
            before = time;
        }
        if (before !== null) filled += `V${HEIGHT}Z`;
        line.setAttribute("d", path);
        area.setAttribute("d", filled);
        scale.textContent = format(highest);
        picture.setAttribute("aria-label", points.length
            ? `${title}: now ${format(points[points.length - 1][1])}, highest in the last hour ${format(Math.max(...points.map((one) => one[1])))}`
            : `${title}: no data yet`);
        say();
    }
    return { element, update };
}
