// The Transactions page: sagas and two-phase commits, with those that need attention first.
import {html, useState} from '../vendor/preact.js';
import {change} from '../api.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {Time} from '../parts/clock.js';
import {count, some} from '../parts/format.js';
import {Answer, Empty, Problem, say} from '../parts/notices.js';
import {Page, Section} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Visible} from '../parts/text.js';
import {go, link, useRemembered} from '../route.js';
import {mayChange} from '../session.js';
import {Advice} from './findings.js';

const SAGAS_MAX = 200;

export function Transactions({parameters}) {
    const namespace = parameters.get('namespace') ?? '';
    return html`<${Page} title="Transactions"><${Namespace} key=${namespace} current=${namespace} />
        <${Sagas} namespace=${namespace} kind=${parameters.get('kind') ?? ''} phase=${parameters.get('phase') ?? ''} />
        <${TwoPhase} namespace=${namespace} /><//>`;
}

function Namespace({current}) {
    const [namespace, setNamespace] = useState(current);
    const submit = event => {
        event.preventDefault();
        go('transactions', {namespace});
    };
    return html`<form class="line" onSubmit=${submit}>
        <div class="field"><label for="namespace">Namespace</label>
            <input id="namespace" autocomplete="off" value=${namespace} onInput=${event => setNamespace(event.target.value)} /></div>
        <button>Change namespace</button>
    </form>`;
}

const sagaColumns = namespace => [
    {head: 'Saga', wide: 1, cell: ({id}) => html`<a href=${link('saga', {id, namespace})}><${Visible} text=${id} /></a>`},
    {head: 'Kind', cell: ({kind, version}) => html`<${Visible} text=${kind} /> ${version}`},
    {head: 'Phase', cell: ({phase, failures}) => phase === 'stuck'
        ? html`<span class="tag bad">stuck</span>`
        : html`${phase}${failures > 0 && html` <span class="hint">retrying</span>`}`},
    {head: 'Current step', wide: 1, cell: ({steps}) => html`<${Visible}
        text=${steps.filter(({current}) => current).map(({name}) => name).join(', ') || '–'} />`},
    {head: 'Updated', cell: ({changed}) => html`<${Time} at=${changed} />`},
    {head: 'Failures', number: true, cell: ({failures}) => count(failures)},
    {head: 'Reason', wide: 3, cell: ({reason}) => (reason ? html`<${Visible} text=${reason} />` : '–')},
];

const countColumns = namespace => [
    {head: 'Kind', wide: 1, cell: ({kind, version}) => html`<a href=${link('transactions', {namespace, kind: `${kind}:${version}`})}>
        <${Visible} text=${kind} /> ${version}</a>`},
    {head: 'Phase', cell: ({kind, version, phase}) => html`<a
        href=${link('transactions', {namespace, kind: `${kind}:${version}`, phase})}>${phase}</a>`},
    {head: 'Sagas', number: true, cell: ({sagas}) => count(sagas)},
    {head: 'In flight at a restore', number: true, cell: ({restored}) => count(restored)},
];

function RetryAll({namespace, kind, onDone}) {
    const {run, problem, isBusy} = useAction();
    const action = kind ? `Retry the stuck sagas of ${kind}` : 'Retry all stuck sagas';
    const retry = async () => {
        if (await confirmed({title: `${action}?`, text: html`<p>Sagas that were stopped are not retried.</p>`, action: 'Retry'})) {
            run(async () => {
                const {changed} = await change('api/sagas/retry', {namespace, kind});
                say(`Retrying ${some(changed, 'saga')}.`);
                onDone();
            });
        }
    };
    return html`<p><button type="button" aria-disabled=${isBusy} onClick=${retry}>${action}</button></p><${Problem} of=${problem} />`;
}

function Sagas({namespace, kind, phase}) {
    const [isAll, setAll] = useRemembered('finished', false);
    const answer = useAnswer(`api/sagas?${new URLSearchParams({limit: SAGAS_MAX, all: isAll, namespace, kind, phase})}`, LIVE_MS);
    const {sagas = [], stuck = 0, omitted = 0, counts = [], withoutRunner = []} = answer.data ?? {};
    const shown = counts.filter(row => isAll || (row.phase !== 'done' && row.phase !== 'undone'));
    const filter = `${kind} ${phase}`.trim();
    return html`<${Section} title="Sagas" actions=${html`<label class="switch"><input type="checkbox" checked=${isAll}
            onChange=${event => setAll(event.target.checked)} /> Include sagas that finished in the last day</label>`}>
        <${Answer} answer=${answer}>
            ${stuck > 0 && html`<p class="notice bad">${some(stuck, 'saga')} stuck.</p>`}
            ${stuck > 0 && mayChange() && html`<${RetryAll} namespace=${namespace} kind=${kind} onDone=${answer.again} />`}
            ${withoutRunner.length > 0 && html`<p class="notice warn">No process runs <${Visible} text=${withoutRunner.join(', ')} />. These sagas wait
                until a process with that version starts.</p>`}
            ${shown.length > 0 && html`<${Table} caption="Sagas by kind and phase" columns=${countColumns(namespace)} rows=${shown}
                keyOf=${row => `${row.kind} ${row.version} ${row.phase}`} />`}
            ${filter && html`<p>Listed: <${Visible} text=${filter} />. <a href=${link('transactions', {namespace})}>List all sagas</a></p>`}
            ${omitted > 0 && html`<p class="notice warn">The list omits ${some(omitted, 'saga')}. Select a kind or a phase.</p>`}
            ${sagas.length === 0
                ? html`<${Empty}>${filter ? 'No saga matches.' : html`No saga is running in this namespace. A saga is a sequence of steps in several
                    ${' '}services, which an application starts with the library <code>kv-transactions</code>; see docs/develop/sagas.md.`}<//>`
                : html`<${Table} caption="Sagas, stuck ones first" columns=${sagaColumns(namespace)} rows=${sagas} keyOf=${({id}) => id}
                    look=${({phase}) => (phase === 'stuck' ? 'bad' : '')} />`}
        <//>
    <//>`;
}

const needsOperator = state => state === 'damaged' || state === 'in-doubt';

const transactionColumns = namespace => [
    {head: 'Transaction', wide: 1, cell: ({id}) => html`<a href=${link('transaction', {id, namespace})}><${Visible} text=${id} /></a>`},
    {head: 'Database', wide: 1, cell: ({database}) => html`<${Visible} text=${database} />`},
    {head: 'State', cell: ({state}) => html`<span class=${needsOperator(state) ? 'tag bad' : ''}>${state.replace('-', ' ')}</span>`},
    {head: 'Since', cell: ({since}) => html`<${Time} at=${since} />`},
    {head: 'Action', wide: 3, cell: ({advice}) => html`<${Advice} text=${advice} />`},
];

function TwoPhase({namespace}) {
    const answer = useAnswer(`api/transactions?namespace=${encodeURIComponent(namespace)}`, LIVE_MS);
    const found = answer.data?.transactions ?? [];
    return html`<${Section} title="Two-phase commits"><${Answer} answer=${answer}>
        ${found.length === 0
            ? html`<${Empty}>No transaction of this namespace is unfinished. A transaction over several SQL databases is listed here
                ${' '}from its decision until all of them have applied it; see docs/develop/transactions.md.<//>`
            : html`<${Table} caption="Unfinished transactions, those that need an operator first" columns=${transactionColumns(namespace)} rows=${found}
                keyOf=${({id, database, branches}) => `${id} ${database} ${branches}`} look=${({state}) => (needsOperator(state) ? 'bad' : '')} />`}
    <//><//>`;
}
