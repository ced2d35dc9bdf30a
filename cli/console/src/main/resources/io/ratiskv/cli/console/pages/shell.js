// The header of every page: navigation, cluster state and current user.
import {html} from './vendor/preact.js';
import {attention, summary} from './cluster-state.js';
import {useAction} from './parts/actions.js';
import {ClockSwitch} from './parts/clock.js';
import {Visible} from './parts/text.js';
import {link} from './route.js';
import {logOut, session} from './session.js';

const ENTRIES = {
    cluster: 'Cluster',
    keys: 'Keys',
    queues: 'Queues',
    topics: 'Topics',
    transactions: 'Transactions',
    sync: 'Sync',
    access: 'Access',
};

export function Header({entry, cluster}) {
    const {cluster: known, user, changes} = session.use();
    const name = known || cluster.data?.cluster || 'ratis-kv';
    const {look, text} = summary(cluster);
    const found = attention(cluster);
    const skip = event => {
        event.preventDefault();
        document.getElementById('main').focus();
    };
    return html`<a class="skip unseen" href="#main" onClick=${skip}>Skip to content</a>
        <header>
            <div class="bar">
                <a class="brand" href=${link('cluster')}><img src="icon.svg" alt="" width="24" height="24" /><${Visible} text=${name} /></a>
                <div class="state">
                    <p class=${`pulse ${look}`}>${text}</p>
                    ${found && html`<a class=${`pulse ${found.look}`} href=${link('cluster')}>${found.text}</a>`}
                </div>
                <div class="who">
                    ${!changes && html`<span class="tag">read-only</span>`}
                    <${ClockSwitch} />
                    ${user && html`<${User} name=${user} />`}
                </div>
            </div>
            <nav aria-label="Pages">${Object.entries(ENTRIES).map(([page, title]) =>
                html`<a href=${link(page)} aria-current=${page === entry ? 'page' : null}>${title}</a>`)}</nav>
        </header>`;
}

function User({name}) {
    const {run, isBusy} = useAction();
    return html`<span><${Visible} text=${name} /></span>
        <button type="button" class="quiet" aria-disabled=${isBusy} onClick=${() => run(logOut)}>Log out</button>`;
}
