// Routing. The URL fragment selects the page, as in #queue?name=orders, and is never sent to a member.
import {html, useLayoutEffect, useState} from './vendor/preact.js';
import {bytesParameter} from './api.js';
import {confirmed, dismiss} from './parts/actions.js';
import {store} from './parts/store.js';

const parse = () => {
    const [page, parameters = ''] = location.hash.slice(1).split(/\?(.*)/s);
    return {hash: location.hash, page: page || 'cluster', parameters: new URLSearchParams(parameters)};
};

export const route = store(parse());
/** A URL printed by `kvctl console` has a token instead of a page in its fragment. */
export const hasToken = () => location.hash.startsWith('#token=');

let hasUnsaved = false;

/** Asks the user before they leave a page whose form has unsaved input. */
export function useUnsaved(isUnsaved) {
    useLayoutEffect(() => {
        hasUnsaved = isUnsaved;
        return () => {
            hasUnsaved = false;
        };
    }, [isUnsaved]);
}

/** Resolves to true if there is no unsaved input, or if the user discards it. */
export const mayLeave = async () => !hasUnsaved || confirmed({
    title: 'Leave this page?',
    text: html`<p>Your input has not been saved, and will be lost.</p>`,
    action: 'Discard and leave',
});

/** Reloads the console without asking. */
export function reload() {
    hasUnsaved = false;
    location.reload();
}

addEventListener('beforeunload', event => hasUnsaved && event.preventDefault());
addEventListener('hashchange', async () => {
    if (hasToken()) {
        return;
    }
    // An open question is about the previous page.
    dismiss();
    const {hash} = location;
    if (hash === route.get().hash || await mayLeave()) {
        route.set(parse());
    } else if (hash === location.hash) {
        history.pushState(null, '', route.get().hash);
    }
});

/** Like useState, but the value is kept in the browser's history, and so survives Back and a reload. */
export function useRemembered(name, initial) {
    const [value, setValue] = useState(history.state?.[name] ?? initial);
    return [value, next => {
        setValue(next);
        history.replaceState({...history.state, [name]: next}, '');
    }];
}

/** Returns the URL of a page. Null parameters are omitted. */
export function link(page, parameters = {}) {
    const given = Object.entries(parameters)
        .filter(([, value]) => value !== null && value !== undefined && value !== '')
        .map(([name, value]) =>
            typeof value === 'object' ? bytesParameter(name, value) : `${name}=${encodeURIComponent(value)}`);
    return `#${page}${given.length > 0 ? `?${given.join('&')}` : ''}`;
}

/** Opens a page after a form was submitted. */
export const go = (page, parameters) => {
    hasUnsaved = false;
    location.hash = link(page, parameters);
};
