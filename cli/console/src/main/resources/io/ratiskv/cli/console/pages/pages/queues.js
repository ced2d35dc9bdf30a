// The Queues page: all queues, preceded by those that need attention.
import {html} from '../vendor/preact.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {count, duration, perSecond, size, some} from '../parts/format.js';
import {Answer, Empty} from '../parts/notices.js';
import {Page} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Visible} from '../parts/text.js';
import {link, useRemembered} from '../route.js';
import {rates, useReadings} from './queue-rates.js';
import {concerns, deadLetterQueues} from './queue-state.js';

/** More rows make a page slow; the filter finds the others. */
const SHOWN_MAX = 500;

/** Rates are averages over about ten seconds. */
const READINGS_MAX = 6;

const rateColumn = (head, counter) =>
    ({head, number: true, by: ({rate}) => rate[counter] ?? -1, cell: ({rate}) => (rate[counter] === null ? '–' : perSecond(rate[counter]))});

const Name = ({of}) => html`<a href=${link('queue', {name: of})}><${Visible} text=${of} /></a>`;

const COLUMNS = [
    {head: 'Queue', wide: 1, by: ({name}) => name, cell: ({name}) => html`<${Name} of=${name} />`},
    {head: 'Ready', number: true, by: ({ready}) => ready, cell: ({ready}) => count(ready)},
    {head: 'Oldest', number: true, by: ({oldestReadyMs}) => oldestReadyMs, cell: ({oldestReadyMs: age}) => (age > 0 ? duration(age) : '–')},
    {head: 'Delayed', number: true, by: ({delayed}) => delayed, cell: ({delayed}) => count(delayed)},
    {head: 'Held', number: true, by: ({held}) => held, cell: ({held}) => count(held)},
    rateColumn('Sent/s', 'sent'),
    rateColumn('Acked/s', 'done'),
    rateColumn('Failed/s', 'failed'),
    {head: 'Consumers', number: true, by: ({consumers}) => consumers, cell: ({consumers}) => count(consumers)},
    {head: 'Size', number: true, by: ({bytes}) => bytes, cell: ({bytes}) => size(bytes)},
];

export function Queues({cluster}) {
    const answer = useAnswer('api/queues', LIVE_MS);
    const readings = useReadings(answer.data, cluster, READINGS_MAX);
    const [filter, setFilter] = useRemembered('filter', '');
    const queues = answer.data?.queues ?? [];
    const dead = deadLetterQueues(queues);
    const found = queues.filter(({name}) => name.toLowerCase().includes(filter.toLowerCase()));
    const shown = found.slice(0, SHOWN_MAX).map(queue => ({...queue, rate: rates(readings[0], readings.at(-1), queue.name)}));
    const warnings = queues.map(queue => ({name: queue.name, about: concerns(queue, dead.has(queue.name))})).filter(({about}) => about.length > 0);
    return html`<${Page} title="Queues"><${Answer} answer=${answer}>
        ${queues.length === 0
            ? html`<${Empty}>There are no queues. Define one in an application or with <code>kvctl queue define NAME</code>.<//>`
            : html`
                <${Warnings} of=${warnings} />
                <div class="field"><label for="filter">Filter by name</label>
                    <input id="filter" type="search" value=${filter} onInput=${event => setFilter(event.target.value)} /></div>
                <${Table} caption="Queues" columns=${COLUMNS} rows=${shown} keyOf=${({name}) => name} />
                <p class="hint">${some(found.length, 'queue')}${found.length > SHOWN_MAX && `, of which ${count(SHOWN_MAX)} are shown`}</p>`}
    <//><//>`;
}

const WARNINGS_MAX = 10;

const Warnings = ({of}) => of.length > 0 && html`<div class="notice warn">
    <ul class="plain">${of.slice(0, WARNINGS_MAX).map(({name, about}) => html`<li><${Name} of=${name} />: ${about.join(', ')}</li>`)}</ul>
    ${of.length > WARNINGS_MAX && html`<p>and ${some(of.length - WARNINGS_MAX, 'more queue')}</p>`}
</div>`;
