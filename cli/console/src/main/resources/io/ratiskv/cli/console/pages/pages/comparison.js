// A line-by-line comparison of two values.
import {html, useMemo} from '../vendor/preact.js';
import {asJson, asText, hexLines} from '../parts/bytes.js';
import {diff} from '../parts/diff.js';
import {some} from '../parts/format.js';
import {Visible} from '../parts/text.js';

/** Number of unchanged lines that are shown around a change. */
const AROUND = 3;
const LINES_MAX = 2000;

/** @param {Uint8Array|null} before null if the key did not exist */
export function Comparison({before, after}) {
    const steps = useMemo(() => compare(before, after), [before, after]);
    if (steps === null) {
        return html`<p class="hint">The values differ too much for a line-by-line comparison.</p>`;
    }
    if (steps.every(({kind}) => kind === 'same')) {
        const about = before ? 'Deleted; the value was empty.' : 'Written with an empty value.';
        return html`<p class="hint">${!before === !after ? 'No difference.' : about}</p>`;
    }
    const lines = folded(steps);
    return html`<div class="diff" tabindex="0" role="region" aria-label="Differences">${lines.slice(0, LINES_MAX).map(({kind, value}) =>
        kind === 'folded'
            ? html`<p class="hint">${some(value, 'unchanged line')}</p>`
            : html`<${{same: 'p', removed: 'del', added: 'ins'}[kind]}><span>${{same: ' ', removed: '−', added: '+'}[kind]}</span><${Line}
                text=${value} /><//>`)}
        ${lines.length > LINES_MAX && html`<p class="hint">and ${some(lines.length - LINES_MAX, 'more line')}</p>`}</div>`;
}

/** White space at the end of a line is marked. */
function Line({text}) {
    const start = text.trimEnd();
    return html`<span><${Visible} text=${start} prose />${start !== text && html`<${Visible} text=${text.slice(start.length)} />`}</span>`;
}

function compare(before, after) {
    const both = [before, after].map(bytes => bytes ?? new Uint8Array());
    const texts = both.map(asText);
    if (texts.includes(null)) {
        return diff(...both.map(hexLines));
    }
    const jsons = texts.map(asJson);
    // Both are indented the same way, unless they differ only in their formatting.
    return diff(...(jsons.includes(null) || jsons[0] === jsons[1] ? texts : jsons).map(text => (text === '' ? [] : text.split('\n'))));
}

function folded(steps) {
    const near = steps.map((_, i) => steps.slice(Math.max(0, i - AROUND), i + AROUND + 1).some(({kind}) => kind !== 'same'));
    const found = [];
    steps.forEach((step, i) => {
        if (near[i]) {
            found.push(step);
        } else if (found.at(-1)?.kind === 'folded') {
            found.at(-1).value++;
        } else {
            found.push({kind: 'folded', value: 1});
        }
    });
    return found;
}
