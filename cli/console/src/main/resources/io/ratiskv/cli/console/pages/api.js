// Sends read and write requests to the member that serves this page.
import {fromBase64, toAnswer, toBase64, toBytes} from './parts/bytes.js';
import {store} from './parts/store.js';

const TIMEOUT_MS = 20_000;

/** Set when a response requires a login. The login dialog covers the page, so form input is kept. */
export const loginNeeded = store(false);

/** A failed request. `code` is that of the error response, or `unreachable` if there was no response. */
export class Failure extends Error {
    constructor({code, message, outcome = null}) {
        super(message);
        this.code = code;
        this.outcome = outcome;
    }
}

/** @param {boolean} isFresh whether to bypass the response that the member shares between pages */
export const ask = (path, signal, isFresh = false) => send(path, {signal, headers: isFresh ? {'Cache-Control': 'no-cache'} : {}});

/** Encodes a value for a write request. As JSON text, a control character would take six bytes. */
export const encoded = bytes => ({base64: toBase64(bytes)});

export const change = (path, body) =>
    send(path, {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)});

async function send(path, options) {
    const isChange = options.method === 'POST';
    const time = AbortSignal.timeout(TIMEOUT_MS);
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
            message: 'The member that serves this page is not responding.',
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

/** Returns null if the text is not JSON. */
function parsed(text) {
    try {
        return JSON.parse(text);
    } catch {
        return null;
    }
}

/** Describes a response that came from a proxy, or from the member before the request reached the console. */
function foreign({status, headers}, text, isChange) {
    const isSentence = headers.get('Content-Type')?.startsWith('text/plain') && text.trim() !== '';
    const isRefused = status >= 400 && status < 500;
    const cause = status === 413 ? 'The value is too large for the console, or for a proxy in front of it' : `Unexpected response: HTTP status ${status}`;
    return {
        code: isRefused ? 'fault' : 'unreachable',
        message: isSentence ? text.trim() : cause,
        outcome: isChange ? (isRefused ? 'not-applied' : 'unknown') : null,
    };
}

/** Percent-encoding can triple the length of a key, and the member limits the length of a request's address. */
const PERCENT_ENCODED_MAX = 1024;

/** `name=…` for short text and `name64=…` for other bytes, in the form that API requests and links use. */
export function bytesParameter(name, bytes) {
    return bytes.base64 === undefined && bytes.text.length <= PERCENT_ENCODED_MAX
        ? `${name}=${encodeURIComponent(bytes.text)}`
        : `${name}64=${(bytes.base64 ?? toBase64(toBytes(bytes))).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '')}`;
}

/** Decodes such a parameter of a link. Returns null if it is absent, and throws a Failure if it is malformed. */
export function parameterBytes(parameters, name) {
    if (parameters.has(`${name}64`)) {
        const digits = parameters.get(`${name}64`).replaceAll('-', '+').replaceAll('_', '/');
        try {
            return toAnswer(fromBase64(digits));
        } catch {
            throw new Failure({code: 'invalid', message: `The address is incomplete or damaged: ${name}64 is not valid base64url.`});
        }
    }
    return parameters.has(name) ? {text: parameters.get(name)} : null;
}
