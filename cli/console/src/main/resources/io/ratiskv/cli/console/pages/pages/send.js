// Sends a test message to a queue or a topic.
import {html, useState} from '../vendor/preact.js';
import {change, encoded} from '../api.js';
import {confirmed, useAction} from '../parts/actions.js';
import {count, some} from '../parts/format.js';
import {Empty, Problem} from '../parts/notices.js';
import {Page} from '../parts/page.js';
import {Visible} from '../parts/text.js';
import {link, useUnsaved} from '../route.js';
import {mayChange} from '../session.js';
import {draftOf, Field} from './value-field.js';

const COPIES_SHOWN_MAX = 20;

export function Send({parameters}) {
    const kind = parameters.has('topic') ? 'topic' : 'queue';
    const name = parameters.get(kind) ?? '';
    const back = kind === 'topic' ? ['topics'] : ['queue', {name}];
    return html`<${Page} title="Send a test message">${mayChange()
        ? html`<${Form} ...${{kind, name, back}} />`
        : html`<${Empty}>This console is read-only.<//>`}<//>`;
}

function Form({kind, name, back}) {
    const [routingKey, setRoutingKey] = useState('');
    const [group, setGroup] = useState('');
    const [body, setBody] = useState(() => draftOf(new Uint8Array()));
    // The response to the latest send, and the text of its body.
    const [sent, setSent] = useState(null);
    const {run, problem, isBusy} = useAction();
    const bytes = body.toBytes();
    useUnsaved(body.typed !== (sent?.typed ?? ''));
    const target = html`${kind} <strong><${Visible} text=${name} /></strong>`;
    const send = async event => {
        event.preventDefault();
        const isSure = await confirmed({
            title: 'Send this message?',
            text: html`<p>The message will be sent to the ${target}. Consumers process it like any other message.</p>`,
            action: 'Send message',
        });
        if (isSure) {
            run(async () => {
                setSent(null);
                const copies = await change('api/queue/send', {[kind]: name, routingKey, group, body: encoded(bytes)});
                setSent({...copies, typed: body.typed});
            });
        }
    };
    return html`<form class="stack" onSubmit=${send}>
        <p>To the ${target}</p>
        <${Line} id="routing-key" label="Routing key (optional)" value=${routingKey} onChange=${setRoutingKey} />
        <${Line} id="group" label="Group (optional)" value=${group} onChange=${setGroup} />
        <${Field} label="Body" value=${body} onChange=${setBody} />
        <${Problem} of=${problem} />
        ${sent && html`<${Sent} ...${sent} />`}
        <div class="actions">
            <button class="main" aria-disabled=${isBusy || bytes === null}>Send</button>
            <a class="button" href=${link(...back)}>${sent ? 'Back' : 'Cancel'}</a>
        </div>
    </form>`;
}

/** The copies of a message have consecutive ids. `queues` is empty if their names are unknown. */
function Sent({id, copies, queues}) {
    if (copies === 0) {
        return html`<p class="notice warn" role="alert">The message reached no queue: no binding of this topic matches its routing key.</p>`;
    }
    const idOf = position => String(BigInt(id) + BigInt(position));
    return html`<div class="notice well" role="alert">
        <p>Sent to ${some(copies, 'queue')}${queues.length > 0 ? ':' : `, as ${copies === 1 ? `message ${id}` : `messages ${id} to ${idOf(copies - 1)}`}.`}</p>
        ${queues.length > 0 && html`<ul class="plain">${queues.slice(0, COPIES_SHOWN_MAX).map((queue, i) => html`<li>
            <a href=${link('queue', {name: queue})}><${Visible} text=${queue} /></a>, as message ${idOf(i)}</li>`)}</ul>`}
        ${queues.length > COPIES_SHOWN_MAX && html`<p>and ${count(queues.length - COPIES_SHOWN_MAX)} more</p>`}
    </div>`;
}

const Line = ({id, label, value, onChange}) => html`<div class="field"><label for=${id}>${label}</label>
    <input id=${id} class="mono" spellcheck=${false} autocapitalize="none" autocomplete="off"
        value=${value} onInput=${event => onChange(event.target.value)} /></div>`;
