// api.js -- asks the server, and knows who is logged in.

/** What `me` said last: {login, token, certificate, writes, refusal, schemes, identities}. */
export let me = { login: null, token: null, certificate: null, writes: false, refusal: null, schemes: ["digest"], identities: [] };

/** An answer that is an error, or none at all (status 0). */
export class Refusal extends Error {
    constructor(status, text) {
        super(text);
        this.status = status;
    }
}

async function send(method, name, query, body) {
    const address = new URL("/api/v1/" + name, location.origin);
    for (const [key, value] of Object.entries(query || {}))
        if (value !== null && value !== undefined && value !== "") address.searchParams.set(key, value);
    let answer;
    try {
        answer = await fetch(address, {
            method, body, cache: "no-store", credentials: "same-origin",
            headers: method === "GET" || !me.token ? {} : { "X-Console-Token": me.token },
        });
    } catch {
        throw new Refusal(0, "this server does not respond");
    }
    const text = await answer.text();
    let content = null;
    try {
        content = text === "" ? null : JSON.parse(text);
    } catch {
        throw new Refusal(answer.status, "the server's response is incomplete");
    }
    if (!answer.ok) throw new Refusal(answer.status, content && content.error ? content.error : `status ${answer.status}`);
    return content;
}

export const get = (name, query) => send("GET", name, query);
export const post = (name, query, body) => send("POST", name, query, body);
export const put = (name, query, body) => send("PUT", name, query, body);
export const remove = (name, query) => send("DELETE", name, query);

const listeners = [];

export function onLogin(listener) {
    listeners.push(listener);
}

function become(answer) {
    me = answer;
    for (const listener of listeners) listener();
}

export async function refreshMe() {
    become(await get("me"));
}

export async function login(scheme, name, password) {
    become(await post("login", { scheme }, `${name}:${password}`));
}

export async function loginByCertificate() {
    become(await post("login", { scheme: "x509" }, ""));
}

export async function logout() {
    await post("logout");
    await refreshMe();
}

/** May this browser change znodes now? */
export function mayWrite() {
    return me.writes && me.token !== null;
}
