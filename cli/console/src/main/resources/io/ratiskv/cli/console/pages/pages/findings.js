// The findings of `kvctl doctor`, with the recommended actions.
import {html} from '../vendor/preact.js';
import {Visible} from '../parts/text.js';

export const LOOKS = {critical: 'bad', warning: 'warn', note: ''};
const WORDS = {critical: 'Critical', warning: 'Warning', note: 'Note'};

export function Findings({of}) {
    if (of.length === 0) {
        return html`<p class="notice well">No problems found.</p>`;
    }
    return html`<ul class="plain findings">${of.map(({severity, member, what, advice}) =>
        html`<li key=${`${member} ${what}`} class=${`notice ${LOOKS[severity]}`}>
            <p><strong>${WORDS[severity]}</strong> ${member && html`<${Visible} text=${member} />: `}<${Visible} text=${what} prose /></p>
            <p>Action: <${Advice} text=${advice} /></p>
        </li>`)}</ul>`;
}

/** Formats the single-quoted kvctl commands in a text as code. */
export const Advice = ({text}) =>
    text.split(/'(kvctl [^']*)'/).map((part, i) => (i % 2 === 1 ? html`<code>${part}</code>` : html`<${Visible} text=${part} prose />`));
