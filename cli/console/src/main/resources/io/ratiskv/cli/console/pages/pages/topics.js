// All topics with their bindings.
import {html} from '../vendor/preact.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {count, some} from '../parts/format.js';
import {Answer, Empty} from '../parts/notices.js';
import {Page} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Visible} from '../parts/text.js';
import {link, useRemembered} from '../route.js';
import {mayChange} from '../session.js';

/** More rows make a page slow; the filter finds the others. */
const SHOWN_MAX = 500;

const TOPIC = {head: 'Topic', wide: 1, by: ({topic}) => topic, cell: ({topic}) => html`<${Visible} text=${topic} />`};
const PATTERN = {head: 'Pattern', wide: 1, cell: ({pattern}) => html`<span class="mono"><${Visible} text=${pattern} /></span>
    ${pattern === '#' && html` <span class="hint">every message</span>`}`};
const QUEUE = {head: 'Queue', wide: 1, by: ({queue}) => queue,
    cell: ({queue}) => html`<a href=${link('queue', {name: queue})}><${Visible} text=${queue} /></a>`};
const SEND = {head: 'Test', wide: 1, cell: ({topic}) => html`<a href=${link('send', {topic})}>Send to the topic</a>`};
const UNROUTED = {head: 'Messages that match no binding', wide: 1,
    cell: ({unrouted}) => unrouted === 'refuse' ? 'are refused' : 'are discarded on purpose'};

export const Bindings = ({of, withQueues = false}) => html`<${Table} caption="Bindings" rows=${of}
    keyOf=${({topic, queue, pattern}) => JSON.stringify([topic, queue, pattern])}
    columns=${[TOPIC, PATTERN, withQueues && QUEUE, mayChange() && SEND].filter(Boolean)} />`;

export function Topics() {
    const answer = useAnswer('api/topics', LIVE_MS);
    const [filter, setFilter] = useRemembered('filter', '');
    const bindings = answer.data?.bindings ?? [];
    const defined = (answer.data?.definitions ?? []).filter(({topic}) => topic.toLowerCase().includes(filter.toLowerCase()));
    const found = bindings.filter(({topic, queue}) => [topic, queue].some(name => name.toLowerCase().includes(filter.toLowerCase())));
    return html`<${Page} title="Topics"><${Answer} answer=${answer}>
        ${bindings.length === 0
            ? html`<${Empty}>There are no topics. A topic exists while a queue is bound to it: <code>kvctl topic bind TOPIC QUEUE</code>.<//>`
            : html`
                <div class="field"><label for="filter">Filter by topic or queue name</label>
                    <input id="filter" type="search" value=${filter} onInput=${event => setFilter(event.target.value)} /></div>
                <${Bindings} of=${found.slice(0, SHOWN_MAX)} withQueues />
                <p class="hint">${some(found.length, 'binding')}${found.length > SHOWN_MAX && `, of which ${count(SHOWN_MAX)} are shown`}.
                    A queue gets a copy of each message whose routing key matches one of its patterns: <code>*</code> matches one word,
                    and <code>#</code> any number of words.</p>`}
        ${defined.length > 0 && html`<${Table} caption="Definitions" rows=${defined.slice(0, SHOWN_MAX)} keyOf=${({topic}) => topic}
            columns=${[TOPIC, UNROUTED]} />`}
    <//><//>`;
}
