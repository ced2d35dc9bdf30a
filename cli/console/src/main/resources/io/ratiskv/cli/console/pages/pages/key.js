// The page of one key: its value, the editor and its history.
import {html, useEffect, useMemo, useState} from '../vendor/preact.js';
import {bytesParameter, change, parameterBytes} from '../api.js';
import {LIVE_MS, useAnswer} from '../live.js';
import {confirmed, useAction} from '../parts/actions.js';
import {toBytes} from '../parts/bytes.js';
import {count, exact, size} from '../parts/format.js';
import {Answer, Empty, Problem, say} from '../parts/notices.js';
import {Facts, Page, Section} from '../parts/page.js';
import {KeyName, keyText, LongText, shortened} from '../parts/text.js';
import {mayChange} from '../session.js';
import {Editor, expires} from './editor.js';
import {History} from './history.js';
import {NewKey} from './new-key.js';
import {Trail} from './trail.js';
import {Value} from './value.js';

/** Larger values are polled less often. */
const LARGE_BYTES = 64 * 1024;

export function Key({parameters}) {
    const key = parameterBytes(parameters, 'key') ?? {text: ''};
    return parameters.has('new') ? html`<${NewKey} begin=${key.text ?? ''} />` : html`<${Known} of=${key} />`;
}

function Known({of: key}) {
    const [everyMs, setEveryMs] = useState(LIVE_MS);
    const answer = useAnswer(`api/key?${bytesParameter('key', key)}`, everyMs);
    // See Editor.
    const [draft, setDraft] = useState(null);
    // Each of the user's own changes resets the history, which then shows that change.
    const [changes, setChanges] = useState(0);
    const entry = answer.data?.entry;
    const bytes = useMemo(() => (entry ? toBytes(entry.value) : null), [entry]);
    const length = bytes?.length ?? 0;
    useEffect(() => setEveryMs(length > LARGE_BYTES ? 10 * LIVE_MS : LIVE_MS), [length]);
    const wholeKey = keyText(key);
    const edit = source => setDraft({source, revision: entry?.revision ?? 0});
    const rebase = revision => setDraft({source: expires(entry) ? entry : draft.source, revision});
    const changed = () => {
        setChanges(changes + 1);
        answer.again();
    };
    const saved = sentence => {
        setDraft(null);
        say(sentence);
        changed();
    };
    return html`<${Page} title=${html`<${KeyName} of=${key} />`} name=${shortened(key.text ?? 'Key')}
        above=${html`<${Trail} of=${key} />`}
        actions=${mayChange() && entry && !draft && html`
            <button type="button" class="main" onClick=${() => edit(entry)}>Edit</button>
            <${Delete} of=${key} revision=${entry.revision} onDone=${changed} />`}>
        <${Answer} answer=${answer}>${answer.data && html`
            ${entry
                ? html`<${Facts} of=${[
                    ['Revision', count(entry.revision)],
                    ['Created at revision', count(entry.created)],
                    ['Version', count(entry.version)],
                    ['Size', size(length)],
                    ['Lease', entry.lease && html`${entry.lease} <span class="hint">the key is deleted when the lease expires</span>`],
                    ['Expires', entry.expiresAt && html`${exact(entry.expiresAt)} <span class="hint">editing the value keeps this time</span>`],
                ]} />`
                : !draft && html`<${Empty}>This key does not exist${' '}at revision ${count(answer.data.revision)}. Any earlier versions are listed below.<//>`}
            ${draft
                ? html`<${Editor} target=${key} draft=${draft} present=${entry ?? null} onRebase=${rebase}
                    onStale=${answer.again} onSaved=${saved} onCancel=${() => setDraft(null)} />`
                : entry && html`<${Value} of=${bytes} />`}
            ${shortened(wholeKey) !== wholeKey && html`<${Section} title="Full key"><${LongText} text=${wholeKey} /><//>`}
            <${History} key=${changes} of=${key} revision=${entry?.revision ?? 0} onEdit=${mayChange() && !draft ? edit : null} />
        `}<//>
    <//>`;
}

function Delete({of: key, revision, onDone}) {
    const {run, problem, isBusy} = useAction();
    const remove = async () => {
        const isSure = await confirmed({
            title: 'Delete this key?',
            text: html`<p><${KeyName} of=${key} /></p><p>Applications will no longer find this key. You can restore it from its
                history until that is compacted.</p>`,
            action: 'Delete key',
        });
        if (isSure) {
            await run(async () => {
                const done = await change('api/key/delete', {key, revision});
                say(`Deleted at revision ${count(done.revision)}.`);
            });
            onDone();
        }
    };
    return html`<button type="button" class="danger" aria-disabled=${isBusy} onClick=${remove}>Delete</button><${Problem} of=${problem} />`;
}
