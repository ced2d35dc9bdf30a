// The page of one two-phase commit: its decision, and the databases that have not applied it.
import {html} from '../vendor/preact.js';
import {change} from '../api.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {Time} from '../parts/clock.js';
import {Answer, Empty, Problem, say} from '../parts/notices.js';
import {Facts, Page, Section} from '../parts/page.js';
import {Visible} from '../parts/text.js';
import {link} from '../route.js';
import {mayChange} from '../session.js';
import {Advice} from './findings.js';

const OUTCOMES = {committed: 'Committed', 'rolled-back': 'Rolled back'};

export function Transaction({parameters}) {
    const id = parameters.get('id') ?? '';
    const namespace = parameters.get('namespace') ?? '';
    const answer = useAnswer(`api/transaction?id=${encodeURIComponent(id)}&namespace=${encodeURIComponent(namespace)}`, LIVE_MS);
    const found = answer.data;
    const isDamaged = found?.unfinished.some(({state}) => state === 'damaged');
    return html`<${Page} title=${html`Transaction <${Visible} text=${id} />`} name=${`Transaction ${id}`}
        above=${html`<a href=${link('transactions', {namespace})}>All transactions</a>`}
        actions=${isDamaged && mayChange() && html`<${Settle} id=${id} namespace=${namespace} onDone=${answer.again} />`}>
        <${Answer} answer=${answer}>${found && html`
            <${Facts} of=${[
                ['Outcome', OUTCOMES[found.outcome] ?? undecided(found)],
                ['Decided', found.decided && html`<${Time} at=${found.decided} />`],
                ['Reason', found.reason && html`<${Visible} text=${found.reason} />`],
                ['Branches', found.branches.length > 0 && found.branches.map(branch => html`<div class="mono"><${Visible} text=${branch} /></div>`)],
            ]} />
            <${Section} title="Unfinished databases">${found.unfinished.length === 0
                ? html`<${Empty}>The transaction has finished in all its databases.<//>`
                : html`<ul class="plain findings">${found.unfinished.map(({database, state, advice}) =>
                    html`<li class=${`notice ${state === 'damaged' ? 'bad' : 'warn'}`}>
                        <p><strong><${Visible} text=${database} /></strong> ${state.replace('-', ' ')}</p>
                        <p><${Advice} text=${advice} /></p>
                    </li>`)}</ul>`}
            <//>
        `}<//>
    <//>`;
}

const undecided = ({rootAlive, precedesGap}) =>
    precedesGap ? 'Unknown, because a restore may have lost the decision: branches that are still prepared wait for an operator'
    : rootAlive
        ? 'Undecided: it is still running, or its decision has expired'
        : 'Never decided, or the decision has expired: branches that are still prepared will be rolled back';

function Settle({id, namespace, onDone}) {
    const {run, problem, isBusy} = useAction();
    const settle = async () => {
        const isSure = await confirmed({
            title: 'Has the data been repaired?',
            text: html`<p>A branch was committed or rolled back manually, contrary to the decision. Settling only removes
                the transaction from the list; it does not repair the database.</p>`,
            action: 'Settle',
        });
        if (isSure) {
            run(async () => {
                const {done} = await change('api/transaction/settle', {id, namespace});
                say(done);
                onDone();
            });
        }
    };
    return html`<button type="button" class="danger" aria-disabled=${isBusy} onClick=${settle}>Settle</button><${Problem} of=${problem} />`;
}
