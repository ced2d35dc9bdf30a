// Status messages and error notices.
import {html} from '../vendor/preact.js';
import {duration} from './format.js';
import {store} from './store.js';

const SAID_MS = 8000;
const said = store('');
let timer = 0;

/** Shows a status message, which screen readers announce too. */
export function say(sentence) {
    clearTimeout(timer);
    said.set(sentence);
    timer = setTimeout(() => said.set(''), SAID_MS);
}

export function Said() {
    const sentence = said.use();
    return html`<div class="said" role="status">${sentence && html`<p>${sentence}</p>`}</div>`;
}

const OUTCOMES = {
    'not-applied': 'Nothing was changed.',
    applied: 'The change was applied nevertheless.',
    unknown: 'The change may or may not have been applied. Check the data before you retry.',
};

/** Shows why a write failed, and its outcome. */
export function Problem({of}) {
    return of && html`<div class="notice bad" role="alert"><p>
        ${sentence(of.message)} ${OUTCOMES[of.outcome] ?? ''}
    </p></div>`;
}

const HEADS = {
    unavailable: 'The cluster is not responding',
    unreachable: 'Cannot reach the member that serves this page',
    denied: 'Permission denied',
    busy: 'Too many requests',
    'not-found': 'Not found',
    compacted: 'This revision has been compacted',
};
const ADVICE = {
    unavailable: 'Reads and writes need a majority of the members. This page retries automatically.',
    unreachable: 'The member may have stopped, or the network may be down. This page retries automatically. You can also try another member.',
    denied: 'An administrator can grant you access with kvctl role grant.',
    busy: 'This page retries automatically.',
    compacted: 'The store no longer has the earlier state that was requested.',
};

/** Failures that do not indicate a problem with the cluster. */
const CALM = new Set(['not-found', 'denied', 'compacted']);

/** Renders the content of a response. An error replaces it, or appears above it if older data exists. */
export function Answer({answer: {data, failure, at}, children}) {
    if (data !== null) {
        // The login dialog reports an expired session.
        const isShown = failure !== null && failure.code !== 'login';
        return html`${isShown && html`<p class="notice warn">
            ${sentence(HEADS[failure.code] ?? failure.message)} The data shown is ${duration(Math.max(1000, Date.now() - at)).replace(/\.\d/, '')} old.
        </p>`}${children}`;
    }
    return failure === null
        ? html`<p class="loading">Loading …</p>`
        : html`<div class=${`notice ${CALM.has(failure.code) ? '' : 'bad'}`}>
            <h2>${HEADS[failure.code] ?? 'Request failed'}</h2>
            ${failure.code !== 'compacted' && html`<p>${sentence(failure.message)}</p>`}
            ${ADVICE[failure.code] && html`<p>${ADVICE[failure.code]}</p>`}
        </div>`;
}

/** Adds a final period, and capitalizes the first word if it is an ordinary word. */
const sentence = text => {
    const whole = /^[a-z]+[ ,]/.test(text) ? text[0].toUpperCase() + text.slice(1) : text;
    return /[.!?…]$/.test(whole) ? whole : `${whole}.`;
};

/** A placeholder for an empty list. */
export const Empty = ({children}) => html`<div class="empty">${children}</div>`;
