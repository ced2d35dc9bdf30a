// Entry point: opens the session, then renders the page that the URL selects.
import {html, render, useEffect, useErrorBoundary} from './vendor/preact.js';
import {Failure, loginNeeded} from './api.js';
import {useCluster} from './cluster-state.js';
import {Access} from './pages/access.js';
import {Cluster} from './pages/cluster.js';
import {Key} from './pages/key.js';
import {Keys} from './pages/keys.js';
import {Login} from './pages/login.js';
import {Message} from './pages/message.js';
import {Queue} from './pages/queue.js';
import {Queues} from './pages/queues.js';
import {Saga} from './pages/saga.js';
import {Send} from './pages/send.js';
import {Sync} from './pages/sync.js';
import {Topics} from './pages/topics.js';
import {Transaction} from './pages/transaction.js';
import {Transactions} from './pages/transactions.js';
import {Confirmation, useAction} from './parts/actions.js';
import {Problem, Said} from './parts/notices.js';
import {Page} from './parts/page.js';
import {hasToken, route} from './route.js';
import {openSession, session} from './session.js';
import {Header} from './shell.js';

/** Each page, and the entry of the navigation that it belongs to. */
const PAGES = {
    cluster: {show: Cluster, entry: 'cluster'},
    keys: {show: Keys, entry: 'keys'},
    key: {show: Key, entry: 'keys'},
    queues: {show: Queues, entry: 'queues'},
    queue: {show: Queue, entry: 'queues'},
    message: {show: Message, entry: 'queues'},
    send: {show: Send, entry: 'queues'},
    topics: {show: Topics, entry: 'topics'},
    transactions: {show: Transactions, entry: 'transactions'},
    saga: {show: Saga, entry: 'transactions'},
    transaction: {show: Transaction, entry: 'transactions'},
    sync: {show: Sync, entry: 'sync'},
    access: {show: Access, entry: 'access'},
};

function Console() {
    const {hash, page, parameters} = route.use();
    const {show, entry} = PAGES[page] ?? PAGES.cluster;
    const cluster = useCluster(show === Cluster);
    // The key resets a page's state when its URL changes.
    return html`<${Header} entry=${entry} cluster=${cluster} />
        <main id="main" tabindex="-1"><${Guarded} key=${hash} ...${{show, parameters, cluster}} /></main>
        <${Said} /><${Confirmation} />`;
}

/** Keeps the navigation working if a page cannot be rendered. */
function Guarded({show, parameters, cluster}) {
    const [failure] = useErrorBoundary(cause => cause instanceof Failure || reportError(cause));
    return failure
        ? html`<${Page} title="Cannot show this page"><${Problem} of=${failure} /><//>`
        : html`<${show} parameters=${parameters} cluster=${cluster} />`;
}

function App() {
    const known = session.use();
    const isLocked = loginNeeded.use();
    const {run, problem} = useAction();
    useEffect(() => {
        run(openSession);
        // Pasting a URL with a token into this tab does not reload it, so the page keeps its state.
        addEventListener('hashchange', ({oldURL}) => hasToken() && run(() => openSession(oldURL)));
    }, []);
    const hasBegun = known?.loggedIn === true;
    return html`${hasBegun && html`<${Console} />`}
        ${isLocked && html`<${Login} isAgain=${hasBegun} refusal=${problem} />`}
        ${!known && html`<${Problem} of=${problem} />`}`;
}

render(html`<${App} />`, document.body);
