// The live list of key changes.
import {html, useEffect, useRef, useState} from '../vendor/preact.js';
import {loginNeeded} from '../api.js';
import {useHidden} from '../live.js';
import {now, Time} from '../parts/clock.js';
import {count} from '../parts/format.js';
import {Table} from '../parts/table.js';
import {Bytes, KeyName} from '../parts/text.js';
import {link} from '../route.js';

const SHOWN_MAX = 50;
const REFUSED_MS = 5000;

const COLUMNS = [
    {head: 'Key', wide: 1, cell: ({key}) => html`<a href=${link('key', {key})}><${KeyName} of=${key} /></a>`},
    {head: 'Change', wide: 2, cell: ({type, value}) =>
        type === 'delete' ? html`<strong>deleted</strong>` : html`<span class="one-line"><${Bytes} of=${value} /></span>`},
    {head: 'Received', cell: ({seen}) => html`<${Time} at=${seen} />`},
    {head: 'Revision', number: true, cell: ({revision}) => count(revision)},
];

/**
 * @param {string} question the query that selects the keys
 * @param {function} onChange called with the revision of the latest change, and with the one at which the watch starts
 */
export function Changes({question, onChange}) {
    const [state, setState] = useState('Connecting …');
    const [events, setEvents] = useState([]);
    const [refusals, setRefusals] = useState(0);
    const last = useRef(null);
    const isLocked = loginNeeded.use();
    // A browser opens at most six connections to a member across all tabs, so hidden tabs do not watch.
    const isHidden = useHidden();
    useEffect(() => {
        if (isLocked || isHidden) {
            return undefined;
        }
        const source = new EventSource(`api/watch?${question}${last.current === null ? '' : `&from=${last.current + 1}`}`);
        const take = event => {
            const data = JSON.parse(event.data);
            last.current = data.revision;
            onChange(data.revision);
            return data;
        };
        let again = 0;
        source.addEventListener('ready', event => setState(`Watching from revision ${count(take(event).revision)}.`));
        source.addEventListener('changes', event => {
            const seen = new Date(now()).toISOString();
            const fresh = take(event).events.map((one, i) => ({...one, ...one.entry, seen, id: `${event.lastEventId} ${i}`}));
            setEvents(old => [...fresh.reverse(), ...old].slice(0, SHOWN_MAX));
        });
        source.addEventListener('reset', event => {
            take(event);
            setState('Too many changes: some are not listed.');
        });
        source.addEventListener('end', event => {
            source.close();
            setState(`Stopped: ${JSON.parse(event.data).error.message}`);
        });
        source.addEventListener('error', () => {
            setState('Connection lost. The watch will resume where it stopped.');
            // The browser does not reconnect after an error response.
            if (source.readyState === EventSource.CLOSED) {
                again = setTimeout(() => setRefusals(refusals + 1), REFUSED_MS);
            }
        });
        return () => {
            clearTimeout(again);
            source.close();
        };
    }, [question, isLocked, isHidden, refusals]);
    return html`<section class="panel" aria-label="Changes">
        <div class="head"><h2>Changes</h2><p class="hint" role="status">${state}</p></div>
        ${events.length === SHOWN_MAX && html`<p class="hint">Only the latest ${SHOWN_MAX} changes are shown.</p>`}
        ${events.length === 0
            ? html`<p class="hint">No changes yet.</p>`
            : html`<${Table} caption="Recent changes, newest first" columns=${COLUMNS} rows=${events} keyOf=${({id}) => id}
                look=${() => 'fresh'} />`}
    </section>`;
}
