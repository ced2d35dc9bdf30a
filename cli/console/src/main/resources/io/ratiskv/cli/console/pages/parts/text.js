// Displays user-supplied bytes. They are only ever rendered as text nodes.
import {html, useMemo, useState} from '../vendor/preact.js';
import {asText, fromBase64, toBytes, toHex} from './bytes.js';
import {count, size} from './format.js';
import {pieces} from './visible.js';

/** Longer texts are shown only on request, because each marker is a DOM element. */
const SHOWN_MAX = 20_000;

/** Renders text with markers for invisible characters. `prose` preserves spaces, and `lines` also line feeds and tabs. */
export function Visible({text, lines = false, prose = lines}) {
    // Reusing the element makes re-rendering free.
    return useMemo(() => html`<bdi dir="ltr">${pieces(text, lines, prose).map(piece =>
        typeof piece === 'string' ? piece : html`<${Mark} ...${piece} />`)}</bdi>`, [text, lines, prose]);
}

const Mark = ({label, code, times}) =>
    html`<span class="mark" title="character ${code}">${label}${times > 1 && ` ×${times}`}</span>`;

/** Renders bytes on one line: as text, or as hexadecimal digits if they are not UTF-8. */
export function Bytes({of}) {
    const isText = of.text !== undefined;
    const isCut = of.bytes !== undefined;
    if (isText && of.text === '') {
        return html`<span class="hint">empty</span>`;
    }
    return html`<span class="mono">${isText
        ? html`<${Visible} text=${of.text} />`
        : html`<span class="mark" title="not UTF-8">hex</span> ${toHex(fromBase64(of.base64))}`}${isCut && '…'}</span>`;
}

/** A key may have 16 KiB. Lists show only the start and end of keys longer than this. */
const KEY_SHOWN_MAX = 120;
const KEY_END_SHOWN = 30;

/** The text, with its middle left out if it is too long for a list or a heading. */
export function shortened(text) {
    const characters = [...text];
    return characters.length <= KEY_SHOWN_MAX
        ? text
        : `${characters.slice(0, KEY_SHOWN_MAX - KEY_END_SHOWN).join('')}…${characters.slice(-KEY_END_SHOWN).join('')}`;
}

/** The whole key: its text, or its hexadecimal digits. */
export const keyText = key => key.text ?? toHex(fromBase64(key.base64));

/** A key in one line, shortened if it is long. */
export function KeyName({of}) {
    const whole = keyText(of);
    const shown = shortened(whole);
    if (shown === whole) {
        return html`<${Bytes} of=${of} />`;
    }
    return html`<span class="mono">${of.text === undefined && html`<span class="mark" title="not UTF-8">hex</span> `}<${Visible}
        text=${shown} /></span> <span class="hint">${size(toBytes(of).length)}</span>`;
}

/** Renders the start of a long text, with a button that shows the rest. */
export function LongText({text}) {
    const [isWhole, setWhole] = useState(false);
    const shown = isWhole ? text : text.slice(0, SHOWN_MAX);
    return html`<pre class="content" tabindex="0"><${Visible} text=${shown} lines /></pre>
        ${shown.length < text.length && html`<p class="actions">
            <span class="hint">The first ${count(shown.length)} of ${count(text.length)} characters.</span>
            <button type="button" class="quiet" onClick=${() => setWhole(true)}>Show all</button>
        </p>`}`;
}
