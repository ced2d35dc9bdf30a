// Edits a value with compare-and-set, so that a concurrent change is never overwritten.
import {html, useEffect, useMemo, useState} from '../vendor/preact.js';
import {change, encoded} from '../api.js';
import {useAction} from '../parts/actions.js';
import {areEqual, toBytes} from '../parts/bytes.js';
import {now} from '../parts/clock.js';
import {count, exact} from '../parts/format.js';
import {Problem} from '../parts/notices.js';
import {Section} from '../parts/page.js';
import {useUnsaved} from '../route.js';
import {Comparison} from './comparison.js';
import {draftOf, Field} from './value-field.js';

/** Whether an entry has a time to live or a lease. */
export const expires = entry => Boolean(entry?.expiresAt || entry?.lease);

/** The seconds that remain of an entry's time to live, or '' if there are none. */
function secondsLeft({expiresAt}) {
    const seconds = Math.ceil((Date.parse(expiresAt) - now()) / 1000);
    return seconds > 0 ? String(seconds) : '';
}

/**
 * @param {object} draft {source: the entry that is edited or restored, revision: that of the key which the edit replaces}
 * @param {object|null} present the current entry
 * @param {function} onRebase called with the revision that the edit replaces from now on
 * @param {function} onStale called when the entry may have changed since it was loaded
 * @param {function} onSaved called with a status message
 */
export function Editor({target, draft, present, onRebase, onStale, onSaved, onCancel}) {
    const [initial] = useState(() => toBytes(draft.source.value));
    const [value, setValue] = useState(() => draftOf(initial));
    // The user's choice of seconds: undefined until they make one, and null for a permanent key.
    const [chosenTtl, setTtl] = useState(undefined);
    // The latest save that failed: {bytes, revision, hasTtl, mayBeApplied}.
    const [attempt, setAttempt] = useState(null);
    const {run, problem, isBusy} = useAction();
    const presentRevision = present?.revision ?? 0;
    const isChanged = presentRevision !== draft.revision;
    const bytes = useMemo(() => value.toBytes(), [value]);
    const losesExpiry = !isChanged && expires(draft.source) && !expires(present);
    const ttl = chosenTtl === undefined ? secondsLeft(draft.source) : chosenTtl;
    const isAttempted = attempt?.revision === draft.revision;
    // The response of a save was lost, and the key now has what was sent.
    const isOwnChange = useMemo(() => isChanged && isAttempted && present !== null && (!attempt.hasTtl || expires(present))
        && areEqual(attempt.bytes, toBytes(present.value)), [present, attempt, isChanged, isAttempted]);
    useUnsaved(!areEqual(bytes, initial));
    useEffect(() => {
        document.getElementById('value').focus();
        return () => document.querySelector('h1')?.focus();
    }, []);
    useEffect(() => {
        if (isOwnChange && areEqual(bytes, attempt.bytes)) {
            onSaved(`The key has your value, written at revision ${count(presentRevision)}.`);
        } else if (isOwnChange) {
            onRebase(presentRevision);
        }
    }, [isOwnChange]);
    const save = event => {
        event.preventDefault();
        run(async () => {
            const hasTtl = losesExpiry && ttl !== null;
            try {
                const {revision} = await change('api/key/put',
                    {key: target, value: encoded(bytes), revision: draft.revision, ...(hasTtl && {ttlSeconds: Number(ttl)})});
                onSaved(`Written at revision ${count(revision)}.`);
            } catch (failure) {
                const mayBeApplied = failure.outcome !== 'not-applied' || (isAttempted && attempt.mayBeApplied);
                setAttempt({bytes, revision: draft.revision, hasTtl, mayBeApplied});
                onStale();
                throw failure;
            }
        });
    };
    // During a save, the change may be the user's own.
    const isConflict = isChanged && !isBusy && !isOwnChange;
    return html`<${Section} title="Edit"><form class="stack" onSubmit=${save}>
        <${Field} label="Value" value=${value} onChange=${setValue} />
        ${isConflict && html`<${Conflict} theirs=${present} mine=${bytes} mayBeApplied=${isAttempted && attempt.mayBeApplied}
            onMine=${() => onRebase(presentRevision)} onTheirs=${onCancel} />`}
        ${losesExpiry && html`<${Expiry} source=${draft.source} ttl=${ttl} onChange=${setTtl} />`}
        ${isAttempted && !isChanged && html`<${Problem} of=${problem} />`}
        <div class="actions">
            <button class="main" aria-disabled=${isBusy || isChanged || bytes === null}>Save</button>
            <button type="button" onClick=${onCancel}>Cancel</button>
            <span class="hint">Saved only if ${draft.revision === 0
                ? 'the key does not exist.'
                : `the key is still at revision ${count(draft.revision)}.`}</span>
        </div>
    </form><//>`;
}

/** Asks for the time to live of a value whose key no longer has one to keep. */
const Expiry = ({source: {expiresAt, lease}, ttl, onChange}) => html`<div class="notice warn">
    <p role="alert"><strong>${expiresAt ? `This value had a time to live until ${exact(expiresAt)}.` : `This value was attached to lease ${lease}.`}</strong>
        ${' '}Choose how long the key is kept now.</p>
    <div class="field"><label for="ttl">Time to live, in seconds</label>
        <input id="ttl" type="number" min="1" required disabled=${ttl === null} value=${ttl ?? ''} onInput=${event => onChange(event.target.value)} /></div>
    <label class="switch"><input id="permanent" type="checkbox" checked=${ttl === null}
        onChange=${event => onChange(event.target.checked ? null : undefined)} /> Keep the key permanently</label>
</div>`;

function Conflict({theirs, mine, mayBeApplied, onMine, onTheirs}) {
    const before = useMemo(() => theirs && toBytes(theirs.value), [theirs]);
    return html`<div class="notice warn">
        <p role="alert"><strong>${theirs ? `Another client changed this key at revision ${count(theirs.revision)}.` : 'This key has expired or was deleted.'}</strong>
            ${' '}${mayBeApplied ? 'History shows whether your edit was saved before that.' : 'Your edit has not been saved.'}</p>
        <p>Differences between the current value and your edit:</p>
        <${Comparison} before=${before} after=${mine} />
        <div class="actions">
            <button type="button" onClick=${onTheirs}>Discard my edit</button>
            <button type="button" disabled=${mine === null} onClick=${onMine}>Keep my edit</button>
        </div>
    </div>`;
}
