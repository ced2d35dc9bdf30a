// The form that creates a key.
import {html, useState} from '../vendor/preact.js';
import {ask, bytesParameter, change, encoded} from '../api.js';
import {useAction} from '../parts/actions.js';
import {areEqual, toBytes} from '../parts/bytes.js';
import {count} from '../parts/format.js';
import {Problem, say} from '../parts/notices.js';
import {Page} from '../parts/page.js';
import {go, link, useUnsaved} from '../route.js';
import {draftOf, Field} from './value-field.js';

export function NewKey({begin}) {
    const [key, setKey] = useState(begin);
    const [value, setValue] = useState(() => draftOf(new Uint8Array()));
    const {run, problem, isBusy} = useAction();
    const bytes = value.toBytes();
    useUnsaved(key !== begin || value.typed !== '');
    const write = async () => {
        try {
            const {revision} = await change('api/key/put', {key: {text: key}, value: encoded(bytes), revision: 0});
            return `Written at revision ${count(revision)}.`;
        } catch (failure) {
            // If the response was lost, the key itself tells whether it was written.
            const {entry} = failure.outcome === 'unknown'
                ? await ask(`api/key?${bytesParameter('key', {text: key})}`, undefined, true).catch(() => ({}))
                : {};
            if (!entry || !areEqual(bytes, toBytes(entry.value))) {
                throw failure;
            }
            return `The key has your value, written at revision ${count(entry.revision)}.`;
        }
    };
    const save = event => {
        event.preventDefault();
        run(async () => {
            say(await write());
            go('key', {key: {text: key}});
        });
    };
    return html`<${Page} title="New key"><form class="stack" onSubmit=${save}>
        <div class="field"><label for="key">Key</label>
            <input id="key" class="mono" required spellcheck=${false} autocapitalize="none" autocomplete="off"
                value=${key} onInput=${event => setKey(event.target.value)} /></div>
        <${Field} label="Value" value=${value} onChange=${setValue} />
        <${Problem} of=${problem} />
        ${problem?.code === 'changed' && html`<p><a href=${link('key', {key: {text: key}})}>View the existing key</a></p>`}
        <div class="actions">
            <button class="main" aria-disabled=${isBusy || bytes === null}>Write</button>
            <a class="button" href=${link('keys', {prefix: begin})}>Cancel</a>
            <span class="hint">Written only if the key does not exist.</span>
        </div>
    </form><//>`;
}
