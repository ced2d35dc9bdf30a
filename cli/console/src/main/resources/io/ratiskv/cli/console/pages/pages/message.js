// The page of one message.
import {html, useMemo} from '../vendor/preact.js';
import {change, Failure} from '../api.js';
import {useAnswer} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {toBytes} from '../parts/bytes.js';
import {count, duration, size} from '../parts/format.js';
import {Answer, Problem, say} from '../parts/notices.js';
import {Facts, Page, Section} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Visible} from '../parts/text.js';
import {go, link} from '../route.js';
import {mayChange} from '../session.js';
import {isDead, withoutSource} from './messages.js';
import {Value} from './value.js';

const HEADERS = [
    {head: 'Header', wide: 1, cell: ([name]) => html`<${Visible} text=${name} />`},
    {head: 'Value', wide: 3, cell: ([, value]) => html`<${Visible} text=${value} />`},
];

export function Message({parameters}) {
    const queue = parameters.get('queue') ?? '';
    const id = parameters.get('id') ?? '';
    const answer = useAnswer(`api/queue/message?name=${encodeURIComponent(queue)}&id=${encodeURIComponent(id)}`);
    const message = answer.data?.message;
    const body = useMemo(() => message && toBytes(message.body), [message]);
    return html`<${Page} title=${`Message ${id}`} above=${html`<a href=${link('queue', {name: queue})}><${Visible} text=${queue} /></a>`}
        actions=${message && mayChange() && html`<${Actions} ...${{queue, message}} />`}>
        <${Answer} answer=${answer}>${message && html`
            ${message.reason && html`<p class="notice warn"><strong>${isDead(message, queue) ? 'Failure reason' : 'Last failure'}</strong>${' '}
                <${Visible} text=${message.reason} lines /></p>`}
            <${Facts} of=${[
                ['State', `${message.state} for ${duration(message.stateMs)}`],
                ['Due in', message.dueMs && duration(message.dueMs)],
                ['Held by consumer', message.consumer],
                ['Failures', count(message.failures)],
                ['Source queue', isDead(message, queue) && html`<${Visible} text=${message.queue} />`],
                ['Topic', message.topic && html`<${Visible} text=${message.topic} />`],
                ['Routing key', message.routingKey && html`<${Visible} text=${message.routingKey} />`],
                ['Group', message.group && html`<${Visible} text=${message.group} />`],
                ['Priority', message.priority || null],
                ['Message ID', message.messageId && html`<${Visible} text=${message.messageId} />`],
                ['Size', size(message.bytes)],
            ]} />
            ${message.headers.length > 0 && html`<${Section} title="Headers">
                <${Table} caption="Headers" columns=${HEADERS} rows=${message.headers} keyOf=${([name]) => name} /><//>`}
            <${Value} title="Body" of=${body} />
        `}<//>
    <//>`;
}

function Actions({queue, message}) {
    const {run, problem, isBusy} = useAction();
    const send = (action, done) =>
        run(async () => {
            const {changed, missing = []} = await change(`api/queue/${action}`, {queue, id: message.id});
            if (missing.length > 0) {
                throw new Failure({code: 'refused', message: withoutSource(missing), outcome: 'not-applied'});
            }
            say(changed > 0 ? done : 'The message no longer exists, or a consumer holds it.');
            go('queue', {name: queue});
        });
    const remove = async () => {
        const isSure = await confirmed({
            title: `Delete message ${message.id}?`,
            text: html`<p>The message will be deleted permanently without being processed. If it blocks its group, the group continues.</p>`,
            action: 'Delete message',
        });
        if (isSure) {
            send('purge', 'Message deleted.');
        }
    };
    return html`
        ${isDead(message, queue) && html`<button type="button" class="main" aria-disabled=${isBusy}
            onClick=${() => send('redrive', 'Message returned to its source queue.')}>Redrive</button>`}
        <button type="button" class="danger" aria-disabled=${isBusy || message.state === 'held'} onClick=${remove}>Delete</button>
        <${Problem} of=${problem} />`;
}
