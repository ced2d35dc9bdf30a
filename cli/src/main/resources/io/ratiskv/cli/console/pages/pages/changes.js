// Changes of keys while they happen.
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
    {head: 'Seen', cell: ({seen}) => html`<${Time} at=${seen} />`},
    {head: 'Revision', number: true, cell: ({revision}) => count(revision)},
];

/**
 * @param {string} question which keys
 * @param {function} onChange called when something has changed, at most once a second
 */
export function Changes({question, onChange}) {
    const [state, setState] = useState('Connecting …');
    const [events, setEvents] = useState([]);
    const [refusals, setRefusals] = useState(0);
    const last = useRef(null);
    const isLocked = loginNeeded.use();
    // A browser has six connections to a member, for all tabs.
    const isHidden = useHidden();
    useEffect(() => {
        if (isLocked || isHidden) {
            return undefined;
        }
        const source = new EventSource(`api/watch?${question}${last.current === null ? '' : `&from=${last.current + 1}`}`);
        const take = event => {
            const data = JSON.parse(event.data);
            last.current = data.revision;
            return data;
        };
        let again = 0;
        let timer = 0;
        const notify = () => {
            timer ||= setTimeout(() => {
                timer = 0;
                onChange();
            }, 1000);
        };
        source.addEventListener('ready', event => setState(`From revision ${count(take(event).revision)} on.`));
        source.addEventListener('changes', event => {
            const seen = new Date(now()).toISOString();
            const fresh = take(event).events.map((one, i) => ({...one, ...one.entry, seen, id: `${event.lastEventId} ${i}`}));
            setEvents(old => [...fresh.reverse(), ...old].slice(0, SHOWN_MAX));
            notify();
        });
        source.addEventListener('reset', event => {
            take(event);
            setState('Too much happened at once: some changes are not listed here.');
            notify();
        });
        source.addEventListener('end', event => {
            source.close();
            setState(`Ended: ${JSON.parse(event.data).error.message}`);
        });
        source.addEventListener('error', () => {
            setState('Interrupted; it goes on where it stopped.');
            // After a refusal the browser does not try again by itself.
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
        ${events.length === 0
            ? html`<p class="hint">Nothing has changed yet.</p>`
            : html`<${Table} caption="The last changes, newest first" columns=${COLUMNS} rows=${events} keyOf=${({id}) => id}
                look=${() => 'fresh'} />`}
    </section>`;
}
