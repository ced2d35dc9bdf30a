// The login dialog. When a session expires, it covers the page so that form input is not lost.
import {html, useEffect, useRef, useState} from '../vendor/preact.js';
import {useAction} from '../parts/actions.js';
import {Problem} from '../parts/notices.js';
import {Visible} from '../parts/text.js';
import {logIn, refreshSession} from '../session.js';

/** @param {Failure} refusal why a token was rejected */
export function Login({isAgain, refusal}) {
    const dialog = useRef(null);
    const [{login, certificate}, setWays] = useState({});
    const {run, problem} = useAction();
    useEffect(() => {
        dialog.current.showModal();
        run(async () => setWays(await refreshSession()));
    }, []);
    // The dialog cannot be dismissed.
    const stay = event => event.preventDefault();
    return html`<dialog ref=${dialog} class="login" aria-labelledby="login" onCancel=${stay}>
        <div class="stack">
            <h1 id="login">${isAgain ? 'Your session has expired' : 'Log in'}</h1>
            ${isAgain && html`<p>Log in to continue. Your unsaved input has been kept.</p>`}
            ${certificate && html`<${Certificate} user=${certificate} /><p>Or log in with a password:</p>`}
            ${login === 'token' && html`<p>Open the URL that <code>kvctl console</code> printed. The URL changes every time the command starts.</p>`}
            ${login !== 'token' && html`<${Password} />`}
            <${Problem} of=${refusal ?? problem} />
        </div>
    </dialog>`;
}

function Certificate({user}) {
    const {run, problem, isBusy} = useAction();
    const button = useRef(null);
    useEffect(() => button.current.focus(), []);
    return html`<p>Your browser presented the certificate of <strong><${Visible} text=${user} /></strong>.</p>
        <${Problem} of=${problem} />
        <div class="actions"><button ref=${button} type="button" class="main" aria-disabled=${isBusy}
            onClick=${() => run(() => logIn({certificate: user}))}>Log in with this certificate</button></div>`;
}

function Password() {
    const [user, setUser] = useState('');
    const [password, setPassword] = useState('');
    const {run, problem, isBusy} = useAction();
    const submit = event => {
        event.preventDefault();
        run(() => logIn({user, password}));
    };
    return html`<form onSubmit=${submit}>
        <div class="field"><label for="user">User</label>
            <input id="user" autocomplete="username" autocapitalize="none" spellcheck=${false} required autofocus
                value=${user} onInput=${event => setUser(event.target.value)} /></div>
        <div class="field"><label for="password">Password</label>
            <input id="password" type="password" autocomplete="current-password" required
                value=${password} onInput=${event => setPassword(event.target.value)} /></div>
        <${Problem} of=${problem} />
        <p class="hint">Use the same user name and password as for <code>kvctl --user</code>.</p>
        <div class="actions"><button class="main" aria-disabled=${isBusy}>Log in</button></div>
    </form>`;
}
