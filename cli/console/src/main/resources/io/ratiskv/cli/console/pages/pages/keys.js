// The Keys page: keys by prefix, with folders, pagination and live changes.
import {html, useState} from '../vendor/preact.js';
import {bytesParameter, parameterBytes} from '../api.js';
import {useAnswer} from '../live.js';
import {toBytes} from '../parts/bytes.js';
import {Choice} from '../parts/choice.js';
import {count, size, some} from '../parts/format.js';
import {Answer, Empty} from '../parts/notices.js';
import {Page} from '../parts/page.js';
import {Table} from '../parts/table.js';
import {Bytes, KeyName, shortened} from '../parts/text.js';
import {go, link, useRemembered} from '../route.js';
import {mayChange} from '../session.js';
import {Changes} from './changes.js';
import {Trail} from './trail.js';

const PAGE_KEYS = 100;
const NO_PREFIX = {text: ''};

export function Keys({parameters}) {
    const prefix = parameterBytes(parameters, 'prefix') ?? NO_PREFIX;
    const page = parameters.get('page');
    // A flat list includes the keys inside folders.
    const flat = parameters.get('flat');
    const question = `${bytesParameter('prefix', prefix)}${flat ? '' : '&folders=true'}&limit=${PAGE_KEYS}`;
    const [isWatching, setWatching] = useRemembered('watch', false);
    // The latest revision that the watch has reported. Further pages stay at the revision of the first.
    const [revision, setRevision] = useState(0);
    const answer = useAnswer(`api/keys?${question}${page ? `&page=${encodeURIComponent(page)}` : ''}`, 0, page ? 0 : revision);
    const [isCounting, setCounting] = useState(false);
    const counted = useAnswer(isCounting ? `api/keys?${bytesParameter('prefix', prefix)}&limit=1&count=true` : null, 0, revision);
    const show = typed => {
        if (page || typed !== prefix.text) {
            go('keys', {prefix: typed, flat});
        } else {
            answer.again();
            counted.again();
        }
    };
    const hasFolders = answer.data?.entries.some(({folder}) => folder) === true;
    // A range read needs a grant for every key in the range, so listing all keys fails for most users.
    const needsPrefix = prefix.text === '' && answer.failure?.code === 'denied';
    return html`<${Page} title="Keys" name=${`Keys ${shortened(prefix.text ?? '')}`}
        actions=${mayChange() && html`<a class="button" href=${link('key', {new: 'yes', key: prefix})}>New key</a>`}>
        <${Prefix} of=${prefix} onShow=${show} />
        <div class="bar">
            <${Trail} of=${prefix} />
            <div class="actions">
                ${(flat || hasFolders) && html`<${Choice} label="View" name="flat"
                    options=${{folders: 'Folders', flat: 'Flat list'}} value=${flat ? 'flat' : 'folders'}
                    onChange=${view => go('keys', {prefix, flat: view === 'flat' ? 'yes' : null})} />`}
                <span role="status">${isCounting && countText(counted)}</span>
                <button type="button" onClick=${isCounting ? counted.again : () => setCounting(true)}>Count</button>
                <button type="button" aria-pressed=${isWatching} onClick=${() => setWatching(!isWatching)}>Watch live</button>
            </div>
        </div>
        ${isWatching && html`<${Changes} question=${bytesParameter('prefix', prefix)} onChange=${setRevision} />`}
        ${needsPrefix
          ? html`<${Empty}>Enter a key prefix above. Your roles do not allow reading all keys, so use a prefix for which you have a
            <code>read</code> grant.<//>`
          : html`<${Answer} answer=${answer}>${answer.data && html`<${List} of=${answer.data} ...${{prefix, page, flat}} />`}<//>`}
        ${page && answer.failure && !answer.data && html`<p><a class="button" href=${link('keys', {prefix, flat})}>First page</a></p>`}
    <//>`;
}

function Prefix({of, onShow}) {
    const [typed, setTyped] = useState(of.text ?? '');
    const submit = event => {
        event.preventDefault();
        onShow(typed);
    };
    return html`<form class="line" role="search" onSubmit=${submit}>
        <div class="field"><label for="prefix">Key prefix</label>
            <input id="prefix" class="mono" type="search" spellcheck=${false} autocapitalize="none" autocomplete="off"
                value=${typed} onInput=${event => setTyped(event.target.value)} /></div>
        <button class="main">Show</button>
    </form>`;
}

function countText({data, failure}) {
    if (failure) {
        return `The count failed: ${failure.message}`;
    }
    return data ? `${some(data.count, 'key')} at revision ${count(data.revision)}` : 'Counting …';
}

const COLUMNS = [
    {head: 'Key', wide: 1, cell: ({folder, key}) => (folder
        ? html`<a href=${link('keys', {prefix: folder})}><${KeyName} of=${folder} /></a>`
        : html`<a href=${link('key', {key})}><${KeyName} of=${key} /></a>`)},
    {head: 'Value', wide: 1, cell: ({folder, value}) => (folder
        ? html`<span class="hint">folder</span>`
        : html`<span class="one-line"><${Bytes} of=${value} /></span>`)},
    {head: 'Size', number: true, cell: ({value}) => value && size(value.bytes ?? toBytes(value).length)},
    {head: 'Revision', number: true, cell: ({revision}) => revision && count(revision)},
];

function List({of: {entries, next, revision}, prefix, page, flat}) {
    if (entries.length === 0) {
        return html`<${Empty}>${prefix.text === ''
            ? 'The store is empty.'
            : 'No key has this prefix. The prefix is case-sensitive, and spaces are significant.'}<//>`;
    }
    return html`<${Table} caption="Keys" columns=${COLUMNS} rows=${entries} keyOf=${({folder, key}) => JSON.stringify(folder ?? key)} />
        <nav class="actions" aria-label="Pages of keys">
            ${page && html`<a class="button" href=${link('keys', {prefix, flat})}>First page</a>`}
            ${next && html`<a class="button" href=${link('keys', {prefix, flat, page: next})}>Next page</a>`}
            <span class="hint">As of revision ${count(revision)}</span>
        </nav>`;
}
