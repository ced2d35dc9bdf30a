// The retained versions of a key, and the differences between any two of them.
import {html, useMemo, useState} from '../vendor/preact.js';
import {bytesParameter} from '../api.js';
import {useAnswer, useChange} from '../live.js';
import {toBytes} from '../parts/bytes.js';
import {count} from '../parts/format.js';
import {Answer, Empty} from '../parts/notices.js';
import {Section} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Bytes} from '../parts/text.js';
import {Comparison} from './comparison.js';

/**
 * @param {number} revision of the current value; the list is reloaded when it changes
 * @param {function|null} onEdit called when the user wants to restore this entry
 */
export function History({of: key, revision, onEdit}) {
    const [page, setPage] = useState(null);
    const answer = useAnswer(`api/key/history?${bytesParameter('key', key)}&limit=20${page ? `&page=${encodeURIComponent(page)}` : ''}`);
    const [chosen, setChosen] = useState({});
    useChange(revision, answer.again);
    const {versions = [], next = null, compacted = 0, complete = true} = answer.data ?? {};
    // The most recent change is selected by default.
    const from = chosen.from ?? versions[1];
    const to = chosen.to ?? versions[0];
    const pick = side => version => html`<input type="radio" name=${side}
        aria-label=${`${side === 'from' ? 'From' : 'To'} revision ${version.revision}`}
        checked=${version.revision === {from, to}[side]?.revision} onChange=${() => setChosen({from, to, [side]: version})} />`;
    const columns = [
        {head: 'Revision', number: true, cell: version => count(version.revision)},
        {head: 'From', cell: pick('from')},
        {head: 'To', cell: pick('to')},
        {head: 'Value', wide: 1, cell: ({type, value}) =>
            type === 'delete' ? html`<strong>deleted</strong>` : html`<span class="one-line"><${Bytes} of=${value} /></span>`},
    ];
    return html`<${Section} title="History" actions=${page && html`<button type="button" onClick=${() => setPage(null)}>Newest</button>`}><${Answer} answer=${answer}>
        ${versions.length === 0
            ? complete && html`<${Empty}>No history is retained for this key.<//>`
            : html`<${Table} caption="Versions, newest first" columns=${columns} rows=${versions} keyOf=${version => version.revision} />`}
        ${!complete && html`<p class="notice warn">Earlier versions may exist, but the search for them took too long.</p>`}
        <div class="actions">
            ${next && html`<button type="button" onClick=${() => setPage(next)}>Older</button>`}
            ${compacted > 0 && html`<span class="hint">Changes up to revision ${count(compacted)} have been compacted.</span>`}
        </div>
        ${from && to && from.revision !== to.revision && html`<${Between} ...${{key: `${from.revision} ${to.revision}`, target: key, from, to, onEdit}} />`}
    <//><//>`;
}

/** Null if the key did not exist. */
const useBytes = ({data}) => useMemo(() => data?.entry && toBytes(data.entry.value), [data]);

function Between({target, from, to, onEdit}) {
    const question = `api/key?${bytesParameter('key', target)}&at=`;
    // A version's own revision may have been compacted.
    const before = useAnswer(question + from.at);
    const after = useAnswer(question + to.at);
    const old = useBytes(before);
    const late = useBytes(after);
    return html`<div class="stack"><h3>From revision ${count(from.revision)} to ${count(to.revision)}</h3>
        <${Answer} answer=${before}><${Answer} answer=${after}>${before.data && after.data && html`
            <${Comparison} before=${old} after=${late} />
            ${onEdit && old && html`<div class="actions"><button type="button" onClick=${() => onEdit(before.data.entry)}>
                Edit the value of revision ${count(from.revision)}</button><span class="hint">Save it to restore that value.</span></div>`}
        `}<//><//>
    </div>`;
}
