// Questions to the member behind this page, and changes through it.
import {fromBase64, toAnswer, toBase64, toBytes} from './parts/bytes.js';
import {store} from './parts/store.js';

const ANSWER_MS = 20_000;

/** Set when an answer says that nobody is logged in: the login is shown above the page, which keeps what was typed. */
export const loginNeeded = store(false);

/** Why there is no answer: `code` as in the answers, or `unreachable` if nothing came back at all. */
export class Failure extends Error {
    constructor({code, message, outcome = null}) {
        super(message);
        this.code = code;
        this.outcome = outcome;
    }
}

export const ask = (path, signal) => send(path, {signal});

export const change = (path, body) =>
    send(path, {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)});

async function send(path, options) {
    const isChange = options.method === 'POST';
    const time = AbortSignal.timeout(ANSWER_MS);
    let response;
    let text;
    try {
        response = await fetch(path, {...options, signal: options.signal ? AbortSignal.any([options.signal, time]) : time});
        text = await response.text();
    } catch (cause) {
        if (options.signal?.aborted) {
            throw cause;
        }
        throw new Failure({
            code: 'unreachable',
            message: 'The member that serves this page does not answer.',
            outcome: isChange ? 'unknown' : null,
        });
    }
    const answer = parsed(text);
    if (response.ok && answer) {
        return answer;
    }
    if (response.status === 401 && path !== 'api/login') {
        loginNeeded.set(true);
    }
    throw new Failure(answer?.error ?? foreign(response, text, isChange));
}

/** Null if it is no JSON. */
function parsed(text) {
    try {
        return JSON.parse(text);
    } catch {
        return null;
    }
}

/** What a member says before the console is asked, or a proxy in between. */
function foreign({status, headers}, text, isChange) {
    const isSentence = headers.get('Content-Type')?.startsWith('text/plain') && text.trim() !== '';
    const isRefused = status >= 400 && status < 500;
    return {
        code: isRefused ? 'fault' : 'unreachable',
        message: isSentence ? text.trim() : `The answer is not the console's: HTTP status ${status}`,
        outcome: isChange ? (isRefused ? 'not-applied' : 'unknown') : null,
    };
}

/** Percent-encoding can triple the length of a key, and the member limits the length of a request's address. */
const PERCENT_ENCODED_MAX = 1024;

/** `name=…` for short text and `name64=…` for other bytes, as the console's questions and its own links have them. */
export function bytesParameter(name, bytes) {
    return bytes.base64 === undefined && bytes.text.length <= PERCENT_ENCODED_MAX
        ? `${name}=${encodeURIComponent(bytes.text)}`
        : `${name}64=${(bytes.base64 ?? toBase64(toBytes(bytes))).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '')}`;
}

/** Undoes it for the parameters of a link; null if there is no such parameter. */
export function parameterBytes(parameters, name) {
    if (parameters.has(`${name}64`)) {
        const digits = parameters.get(`${name}64`).replaceAll('-', '+').replaceAll('_', '/');
        const base64 = digits.padEnd(Math.ceil(digits.length / 4) * 4, '=');
        // The member reports digits that are not base64.
        return /^[A-Za-z0-9+/]*={0,2}$/.test(base64) ? toAnswer(fromBase64(base64)) : {base64};
    }
    return parameters.has(name) ? {text: parameters.get(name)} : null;
}
