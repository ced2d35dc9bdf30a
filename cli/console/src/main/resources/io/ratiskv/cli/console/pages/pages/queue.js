// The page of one queue: its state, consumers, blocked groups, messages and actions.
import {html, useState} from '../vendor/preact.js';
import {change} from '../api.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {Chart} from '../parts/chart.js';
import {count, duration, perSecond, size, some} from '../parts/format.js';
import {Answer, Empty, Problem, say} from '../parts/notices.js';
import {Facts, Page, Section} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Visible} from '../parts/text.js';
import {link} from '../route.js';
import {mayChange} from '../session.js';
import {Messages} from './messages.js';
import {rates, useReadings} from './queue-rates.js';
import {concerns, deadLetterQueues} from './queue-state.js';
import {Bindings} from './topics.js';

/** Dead-letter queues have no size limit of their own. */
const UNBOUNDED = 2 ** 50;

/** Enough for five minutes. */
const READINGS_MAX = 150;

const WHEN_FULL = {
    refuse: 'new messages are rejected',
    'oldest-dead': 'the oldest become dead letters',
    'oldest-deleted': 'the oldest are deleted',
};

export function Queue({parameters, cluster}) {
    const name = parameters.get('name') ?? '';
    const answer = useAnswer(`api/queue?name=${encodeURIComponent(name)}`, LIVE_MS);
    const readings = useReadings(answer.data, cluster, READINGS_MAX);
    const {data: all} = useAnswer('api/queues');
    const isForDeadLetters = deadLetterQueues(all?.queues ?? []).has(name);
    const [done, setDone] = useState(0);
    const again = () => {
        answer.again();
        setDone(done + 1);
    };
    const {queue, consumers, groups, bindings} = answer.data ?? {};
    return html`<${Page} title=${html`<${Visible} text=${name} />`} name=${name} above=${html`<a href=${link('queues')}>All queues</a>`}
        actions=${queue && mayChange() && html`<${Actions} queue=${queue} onDone=${again} />`}>
        <${Answer} answer=${answer}>${queue && html`
            <${Concerns} ...${{queue, isForDeadLetters}} />
            <${Facts} of=${[
                ['Ready', count(queue.ready)],
                ['Oldest', queue.oldestReadyMs > 0 && duration(queue.oldestReadyMs)],
                ['Delayed', count(queue.delayed)],
                ['Held by consumers', count(queue.held)],
                ['Size', queue.bytesMax < UNBOUNDED ? `${size(queue.bytes)} of ${size(queue.bytesMax)}` : size(queue.bytes)],
                ['When full', WHEN_FULL[queue.whenFull] ?? queue.whenFull],
                ['Dead-letter after', some(queue.failuresMax, 'failure')],
                ['Dead-letter queue', queue.deadLetterQueue && html`<a href=${link('queue', {name: queue.deadLetterQueue})}><${Visible}
                    text=${queue.deadLetterQueue} /></a>`],
            ]} />
            <${Section} title="Rates"><${Rates} ...${{readings, name}} /><//>
            ${bindings.length > 0 && html`<${Section} title="Bindings"><${Bindings} of=${bindings} /><//>`}
            ${(consumers.length > 0 || !isForDeadLetters) && html`<${Section} title="Consumers"><${Consumers} of=${consumers} queue=${queue} />
                <${Shown} of=${consumers} total=${queue.consumers} /><//>`}
            ${groups.length > 0 && html`<${Section} title="Blocked groups"><${Groups} of=${groups} queue=${name} />
                <${Shown} of=${groups} total=${queue.heldGroups} /><//>`}
            <${Messages} queue=${name} done=${done} onDone=${again} />
        `}<//>
    <//>`;
}

const Shown = ({of, total}) => total > of.length && html`<p class="hint">The first ${count(of.length)} of ${count(total)} are shown.</p>`;

function Concerns({queue, isForDeadLetters}) {
    const about = concerns(queue, isForDeadLetters);
    return about.length > 0 && html`<p class="notice warn">${about.join(', ')}</p>`;
}

function Rates({readings, name}) {
    const samples = readings.slice(1).map((reading, i) => ({at: reading.at, ...rates(readings[i], reading, name)}));
    return html`<div class="charts">
        <${Chart} title="Sent per second" samples=${samples} of="sent" show=${perSecond} />
        <${Chart} title="Acknowledged per second" samples=${samples} of="done" show=${perSecond} />
        <${Chart} title="Failed per second" samples=${samples} of="failed" show=${perSecond} />
    </div>`;
}

function Actions({queue, onDone}) {
    const {run, problem, isBusy} = useAction();
    const turn = () =>
        run(async () => {
            await change(`api/queue/${queue.paused ? 'resume' : 'pause'}`, {queue: queue.name});
            say(queue.paused ? 'Delivery resumed.' : 'Delivery paused. The queue still accepts messages.');
            onDone();
        });
    const purge = async () => {
        const isSure = await confirmed({
            title: 'Purge this queue?',
            text: html`<p>All waiting messages in <strong><${Visible} text=${queue.name} /></strong> will be deleted permanently
                (currently ${count(queue.ready + queue.delayed)}). Messages that consumers hold are kept.</p>`,
            action: 'Purge queue',
        });
        if (isSure) {
            run(async () => {
                const {changed} = await change('api/queue/purge-all', {queue: queue.name});
                say(`${some(changed, 'message')} deleted.`);
                onDone();
            });
        }
    };
    return html`<a class="button" href=${link('send', {queue: queue.name})}>Send a test message</a>
        <button type="button" aria-disabled=${isBusy} onClick=${turn}>${queue.paused ? 'Resume' : 'Pause'}</button>
        <button type="button" class="danger" aria-disabled=${isBusy} onClick=${purge}>Purge</button>
        <${Problem} of=${problem} />`;
}

const Consumers = ({of, queue}) =>
    of.length === 0
        ? html`<${Empty}>${queue.ready > 0 ? 'Messages are waiting, but there are no consumers.' : 'There are no consumers.'}<//>`
        : html`<${Table} caption="Consumers" rows=${of} keyOf=${({id}) => id} columns=${[
            {head: 'Consumer', wide: 1, cell: ({name, id}) => html`<${Visible} text=${name || id} />`},
            {head: 'Held', number: true, cell: ({messages, prefetch}) => html`${count(messages)} <span class="hint">of at most ${count(prefetch)}</span>`},
            {head: 'Workers', number: true, cell: ({workers}) => (workers == null ? '–' : count(workers))},
            {head: 'Oldest message', cell: ({oldestId, oldestMs, messages}) => messages > 0
                ? html`<a href=${link('message', {queue: queue.name, id: oldestId})}>${oldestId}</a> for ${duration(oldestMs)}`
                : '–'},
        ]} />`;

const Groups = ({of, queue}) => html`<${Table} caption="Blocked groups" rows=${of} keyOf=${({group}) => group} columns=${[
    {head: 'Group', wide: 1, cell: ({group}) => html`<${Visible} text=${group} />`},
    {head: 'Waiting', number: true, cell: ({waiting}) => count(waiting)},
    {head: 'Blocked by', cell: ({failedId}) => (failedId === null
        ? 'a dead letter: redrive or delete it'
        : html`message <a href=${link('message', {queue, id: failedId})}>${failedId}</a>, which failed and is being retried`)},
]} />`;
