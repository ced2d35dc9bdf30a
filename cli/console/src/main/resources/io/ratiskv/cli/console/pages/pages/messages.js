// The messages of a queue, and the failure reasons of dead letters.
import {html, useState} from '../vendor/preact.js';
import {change, Failure} from '../api.js';
import {LIVE_MS, useAnswer, useChange} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {count, duration, some} from '../parts/format.js';
import {Answer, Empty, Problem, say} from '../parts/notices.js';
import {Section} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Bytes, Visible} from '../parts/text.js';
import {plainly} from '../parts/visible.js';
import {link} from '../route.js';
import {mayChange} from '../session.js';

const PAGE_MESSAGES = 50;

/** The `queue` field of a dead letter is its source queue. */
export const isDead = (message, queue) => message.queue !== '' && message.queue !== queue;

/** Says why dead letters were not redriven, given the names of their deleted source queues. */
export const withoutSource = missing =>
    `${missing.length === 1 ? 'The source queue' : 'The source queues'} ${plainly(missing.join(', '))} no longer ${
        missing.length === 1 ? 'exists' : 'exist'}. Define a source queue again to redrive its dead letters.`;

/** @param {number} done incremented when messages are removed, which reloads the list at once */
export function Messages({queue, done, onDone}) {
    const [after, setAfter] = useState(null);
    const answer = useAnswer(`api/queue/messages?name=${encodeURIComponent(queue)}&limit=${PAGE_MESSAGES}${after ? `&after=${after}` : ''}`, LIVE_MS);
    useChange(done, answer.again);
    const {messages = [], next = null} = answer.data ?? {};
    const dead = messages.filter(message => isDead(message, queue));
    const columns = [
        {head: 'Message', cell: ({id}) => html`<a href=${link('message', {queue, id})}>${id}</a>`},
        {head: 'State', cell: ({state, stateMs}) => html`${state} <span class="hint">for ${duration(stateMs)}</span>`},
        {head: 'Failures', number: true, cell: ({failures}) => count(failures)},
        {head: 'Group', wide: 1, cell: ({group}) => (group ? html`<${Visible} text=${group} />` : '–')},
        dead.length > 0 && {head: 'Source', wide: 1, cell: ({queue: from}) => html`<${Visible} text=${from} />`},
        {head: dead.length > 0 ? 'Failure reason' : 'Last failure', wide: 3, cell: ({reason}) => (reason ? html`<${Visible} text=${reason} />` : '–')},
        {head: 'Body', wide: 3, cell: ({body}) => html`<span class="one-line"><${Bytes} of=${body} /></span>`},
    ].filter(Boolean);
    return html`<${Section} title=${dead.length > 0 ? 'Dead letters' : 'Messages'}
        actions=${dead.length > 0 && mayChange() && html`<${RedriveAll} ...${{queue, onDone}} />`}>
        <${Answer} answer=${answer}>
            ${messages.length === 0
                ? html`<${Empty}>${after ? 'No more messages.' : 'The queue is empty.'}<//>`
                : html`<${Reasons} of=${dead} />
                    <${Table} caption="Messages, oldest first" columns=${columns} rows=${messages} keyOf=${({id}) => id} />`}
            <div class="actions">
                ${after && html`<button type="button" onClick=${() => setAfter(null)}>First page</button>`}
                ${next && html`<button type="button" onClick=${() => setAfter(next)}>Next page</button>`}
                <span class="hint">Viewing messages does not consume them.</span>
            </div>
        <//>
    <//>`;
}

/** Counts dead letters by reason, because many often share one. */
function Reasons({of}) {
    const counts = new Map();
    of.forEach(({reason}) => counts.set(reason, (counts.get(reason) ?? 0) + 1));
    return counts.size > 0 && counts.size < of.length && html`<p class="hint">Reasons on this page:</p><ul class="plain reasons">${[...counts]
        .sort(([, a], [, b]) => b - a)
        .map(([reason, times]) => html`<li><strong>${count(times)} ×</strong> <${Visible} text=${reason || 'no reason given'} /></li>`)}</ul>`;
}

function RedriveAll({queue, onDone}) {
    const {run, problem, isBusy} = useAction();
    const redrive = async () => {
        const isSure = await confirmed({
            title: 'Redrive all dead letters?',
            text: html`<p>Every message in <strong><${Visible} text=${queue} /></strong> returns to its original position in its
                source queue, and its failure count is reset. If the cause has not been fixed, the messages will fail again.</p>
                <p>Unless a dead letter holds its group, newer messages of that group may have been handled before it.</p>`,
            action: 'Redrive all',
        });
        if (isSure) {
            run(async () => {
                const {changed, missing} = await change('api/queue/redrive', {queue});
                const done = `${some(changed, 'message')} redriven.`;
                onDone();
                if (missing.length > 0) {
                    throw new Failure({code: 'refused', message: `${done} ${withoutSource(missing)}`});
                }
                say(done);
            });
        }
    };
    return html`<button type="button" class="main" aria-disabled=${isBusy} onClick=${redrive}>Redrive all</button><${Problem} of=${problem} />`;
}
