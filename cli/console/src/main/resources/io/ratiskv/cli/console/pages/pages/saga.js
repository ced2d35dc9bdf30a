// The page of one saga: its steps and the actions that an operator can take.
import {html, useState} from '../vendor/preact.js';
import {change} from '../api.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {Time} from '../parts/clock.js';
import {count} from '../parts/format.js';
import {Answer, Problem, say} from '../parts/notices.js';
import {Facts, Page, Section} from '../parts/page.js';
import {Bytes, Visible} from '../parts/text.js';
import {link} from '../route.js';
import {mayChange} from '../session.js';

const PHASES = {
    running: 'Running',
    undoing: 'Compensating',
    stuck: 'Stuck',
    done: 'Done',
    undone: 'Compensated',
};
const STATES = {open: 'not finished', done: 'done', skipped: 'skipped', undone: 'compensated', left: 'not compensated'};

export function Saga({parameters}) {
    const id = parameters.get('id') ?? '';
    const namespace = parameters.get('namespace') ?? '';
    const answer = useAnswer(`api/saga?id=${encodeURIComponent(id)}&namespace=${encodeURIComponent(namespace)}`, LIVE_MS);
    const saga = answer.data?.saga;
    return html`<${Page} title=${html`Saga <${Visible} text=${id} />`} name=${`Saga ${id}`}
        above=${html`<a href=${link('transactions', {namespace})}>All transactions</a>`}>
        <${Answer} answer=${answer}>${saga && html`
            ${saga.phase === 'stuck' && html`<p class="notice bad"><strong>Stuck:</strong> <${Visible} text=${saga.reason} lines /></p>`}
            ${saga.restored && html`<p class="notice warn">This saga was in flight at a restore of the store. Its services may know of
                further steps.</p>`}
            <${Facts} of=${[
                ['Phase', PHASES[saga.phase]],
                ['Kind', html`<${Visible} text=${saga.kind} /> ${saga.version}`],
                ['Started', html`<${Time} at=${saga.started} />`],
                ['Updated', html`<${Time} at=${saga.changed} />`],
                ['Next run', saga.due && html`<${Time} at=${saga.due} />`],
                ['Failed attempts', saga.failures > 0 && count(saga.failures)],
                ['Reason', saga.phase !== 'stuck' && saga.reason && html`<${Visible} text=${saga.reason} />`],
            ]} />
            <${Section} title="Steps"><${Steps} of=${saga.steps} /><//>
            ${mayChange() && html`<${Actions} saga=${saga} namespace=${namespace} onDone=${answer.again} />`}
        `}<//>
    <//>`;
}

/** Steps of one stage run at the same time, and are shown side by side. */
function Steps({of}) {
    const stages = [...new Set(of.map(({stage}) => stage))].map(stage => of.filter(step => step.stage === stage));
    return html`<ol class="steps">${stages.map(steps => html`<li class=${steps.some(({current}) => current) ? 'current' : ''}>
        ${steps.map(({name, state, current, answer}) => html`<div class=${state}>
            <strong><${Visible} text=${name} /></strong> ${STATES[state] ?? state}${current && html` <span class="tag strong">current</span>`}
            ${answer?.text !== '' && answer && html`<p class="hint">result: <${Bytes} of=${answer} /></p>`}
        </div>`)}
    </li>`)}</ol>`;
}

function Actions({saga, namespace, onDone}) {
    const {run, problem, isBusy} = useAction();
    const {id, phase, undoable, irreversible, restored, due} = saga;
    const isStuck = phase === 'stuck';
    const send = (action, done) =>
        run(async () => {
            await change(`api/saga/${action}`, {id, namespace});
            say(done);
            onDone();
        });
    const ask = async (about, action, done) => {
        if (await confirmed(about)) {
            send(action, done);
        }
    };
    const end = (outcome, label) => phase !== 'done' && phase !== 'undone' && {
        name: `End as ${label}`,
        when: 'Ends a saga whose code no longer exists. Complete or revert its steps manually first.',
        act: () => ask({
            title: `End this saga as ${label}?`,
            text: html`<p>No step will be run or compensated. This cannot be reverted.</p>`,
            action: `End as ${label}`,
        }, `end-${outcome}`, 'Saga ended.'),
    };
    const ways = [
        isStuck && {
            name: 'Retry',
            when: 'Retries the failed step or compensation. Use this after you have fixed the cause.',
            act: () => send('retry', 'The saga is being retried.'),
        },
        isStuck && due && {
            name: 'Stop attempts',
            when: 'Stops the automatic attempts. Before you do the step manually, wait until the saga has no next run.',
            act: () => send('stop', 'The saga stops after any running attempt, unless that succeeds.'),
        },
        isStuck && {
            name: 'Skip step',
            when: 'Continues as if the step had succeeded. Use this if it was done manually or is not needed.',
            act: () => ask({
                title: 'Skip this step?',
                text: html`<p>The saga will continue as if the step had succeeded. The step will not run later.</p>`,
                action: 'Skip step',
            }, 'skip', 'Step skipped.'),
        },
        undoable && {
            name: 'Compensate',
            when: 'Cancels the saga and compensates its steps in reverse order.',
            act: () => ask({
                title: 'Compensate this saga?',
                text: html`<p>Every step that may have started will be compensated, in reverse order. This cannot be stopped.</p>
                    ${restored && !isStuck && html`<p>A restored saga first becomes stuck. Compensate it again after checking its services.</p>`}
                    ${irreversible.length > 0 && html`<p class="notice warn">These steps may have taken effect, and will not be compensated:
                        ${' '}<${Visible} text=${irreversible.join(', ')} /></p>`}`,
                action: 'Compensate',
            }, 'compensate', 'Compensation started.'),
        },
        end('done', 'done'),
        end('undone', 'compensated'),
    ].filter(Boolean);
    return html`${ways.length > 0 && html`<${Section} title="Actions">
            <dl class="ways">${ways.map(({name, when, act}) => html`<div>
                <dt><button type="button" aria-disabled=${isBusy} onClick=${act}>${name}</button></dt><dd>${when}</dd></div>`)}</dl>
            <${Problem} of=${problem} />
        <//>`}
        ${(phase === 'running' || isStuck) && html`<${Signal} ...${{id, namespace, saga, onDone}} />`}`;
}

function Signal({id, namespace, saga, onDone}) {
    const waiting = saga.steps.filter(({current}) => current).map(step => step.name);
    const [name, setName] = useState(waiting[0] ?? '');
    const [body, setBody] = useState('');
    const {run, problem, isBusy} = useAction();
    const submit = event => {
        event.preventDefault();
        run(async () => {
            const {changed} = await change('api/saga/signal', {id, namespace, signal: name, body: {text: body}});
            say(changed > 0 ? 'Signal sent.' : 'The saga has already received this signal; only the first one counts.');
            onDone();
        });
    };
    return html`<${Section} title="Send a signal"><form class="line" onSubmit=${submit}>
        <div class="field"><label for="signal">Signal</label>
            <input id="signal" required list="waiting" autocomplete="off" value=${name} onInput=${event => setName(event.target.value)} />
            <datalist id="waiting">${waiting.map(step => html`<option value=${step} />`)}</datalist></div>
        <div class="field"><label for="body">Payload for later steps</label>
            <input id="body" autocomplete="off" value=${body} onInput=${event => setBody(event.target.value)} /></div>
        <button aria-disabled=${isBusy}>Send signal</button>
    </form><${Problem} of=${problem} /><//>`;
}
