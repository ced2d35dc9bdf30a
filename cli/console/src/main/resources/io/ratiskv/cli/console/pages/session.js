// The current user and their permissions in this console.
import {ask, change, loginNeeded} from './api.js';
import {store} from './parts/store.js';
import {hasToken, mayLeave, reload} from './route.js';

/** The response of `api/session`, or null until it has arrived. */
export const session = store(null);

export const mayChange = () => session.get()?.changes === true;

/**
 * Opens the session. A token from `kvctl console` is used and removed from the address bar and the history.
 *
 * @param {string} address the URL that replaces the one with the token
 */
export async function openSession(address = location.pathname) {
    const token = hasToken() ? location.hash.slice('#token='.length) : null;
    if (token !== null) {
        history.replaceState(null, '', address);
    }
    const found = await ask('api/session');
    if (token !== null && !found.loggedIn) {
        await logIn({token});
    } else {
        take(found);
    }
}

/**
 * Reloads the session, because another tab may have logged in. Otherwise returns the login options {login, certificate}.
 * `login` is `password` or `token`; `certificate` is the user in the browser's certificate, if it presented one.
 */
export async function refreshSession() {
    const found = await ask('api/session');
    if (found.loggedIn) {
        take(found);
    }
    return found;
}

export async function logIn(credentials) {
    take(await change('api/login', credentials));
}

export async function logOut() {
    if (await mayLeave()) {
        await change('api/logout', {});
        // Reloading removes the user's data from the page.
        reload();
    }
}

function take(found) {
    session.set(found);
    loginNeeded.set(!found.loggedIn);
}
