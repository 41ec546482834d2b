// locks.js -- shows who holds the locks at or below a znode and who waits for them, the longest wait first.
import { h, number, pathForm, pathLink, plural, short, span } from "./dom.js";
import { clientCell, kickButton, kickNote, shown, table } from "./survey.js";

const EVERY_MS = 5000;
const CONTENDERS_MAX = 5; // of a lock among others

function lockPart(lock, isAlone, missing) {
    const contenders = lock.contenders.slice(0, isAlone ? undefined : CONTENDERS_MAX);
    const left = lock.waiters - contenders.filter((one) => !one.holds).length;
    const readers = lock.contenders.slice(contenders.length).filter((one) => one.holds).length;
    const state = (one) => h("span", { class: one.holds ? "state leads" : "state faint" }, one.holds ? "holds" : "waits", one.mode === "read" ? h("small", {}, "to read") : null);
    return h("section", { class: "card lock" },
        h("h2", {}, pathLink(lock.path, isAlone ? "tree" : "locks"), " ",
            h("small", {}, lock.waiters === 0 ? "nobody waits" : `${number(lock.waiters)} waiting, the first for ${span(lock.wait_ms)}`)),
        table("Holders and waiters, in order", [["State", state, "narrow"],
            ["Client", (one) => [clientCell(one, missing), h("small", { class: "phone" }, `asked ${span(one.age_ms)} ago`)]],
            ["Asked", (one) => `${span(one.age_ms)} ago`, "number wide"],
            ["Znode", (one) => [h("code", {}, short(one.name, 30)), h("small", {}, one.layout)], "wide text"], ["", (one) => kickButton(one), "action"]], contenders),
        left > 0 || readers > 0 ? h("p", { class: "empty" }, "and ", [readers > 0 && "more holders", left > 0 && `${number(left)} more waiting`].filter(Boolean).join(", ")) : null);
}

function draw({ locks, total, missing }, path) {
    return [h("p", { role: "status" }, total === 0 ? "Nobody holds a lock here" : plural(total, "lock"),
        total > locks.length ? `; the ${locks.length} with the longest wait are shown.` : "."),
    total > 0 && kickNote(), locks.map((lock) => lockPart(lock, lock.path === path, missing))];
}

export function open(main, path) {
    const { form, input } = pathForm("locks", "Show");
    const content = h("div", {});
    main.append(h("h1", {}, "Locks"), h("section", { class: "card" }, form), content);
    input.value = path;
    const source = shown(content, ({ get }) => get("locks", { path }), (answer) => draw(answer, path), { everyMs: EVERY_MS });
    return { move: (next) => { input.value = path = next; source.restart(); } };
}
