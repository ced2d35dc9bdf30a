// The table of members: role, lag, storage and load.
import {html} from '../vendor/preact.js';
import {count, duration, size, some} from '../parts/format.js';
import {Meter} from '../parts/chart.js';
import {Table} from '../parts/table.js';
import {Visible} from '../parts/text.js';

const NONE = '–';
const SPACE = {
    pressed: 'Space is low, so history is compacted early',
    full: 'Writes that add data are rejected',
    critical: 'Writes that add data are rejected, because this member would otherwise run out of disk space',
};

const COLUMNS = [
    {head: 'Member', wide: 4, cell: ({id, address, version}) => html`<strong><${Visible} text=${id} /></strong>
        <span class="hint">${address}${version && ` · ${version}`}</span>`},
    {head: 'Role', wide: 2, cell: Role},
    {head: 'Lag', number: true, cell: ({answers, lag}) => (answers ? (lag === 0 ? '0' : some(lag, 'entry', 'entries')) : NONE)},
    {head: 'Storage used', wide: 3, cell: ({space}) => space
        ? html`<${Meter} value=${space.usedBytes} max=${space.quotaBytes} isBad=${space.level !== 'roomy'} />
            ${size(space.usedBytes)}${space.quotaBytes > 0 && ` of ${size(space.quotaBytes)}`}
            ${SPACE[space.level] && html`<span class="hint">${SPACE[space.level]}</span>`}`
        : NONE},
    {head: 'Disk free', number: true, cell: ({space}) => (space ? html`${size(space.freeDiskBytes)}
        ${space.totalDiskBytes > 0 && html`<span class="hint">of ${size(space.totalDiskBytes)}</span>`}` : NONE)},
    {head: 'Writes/s', number: true, cell: ({load}) => (load ? count(Math.round(load.writesPerSecond)) : NONE)},
    {head: 'Reads/s', number: true, cell: ({load}) => (load ? count(Math.round(load.readsPerSecond)) : NONE)},
    {head: 'CPU', number: true, cell: ({load}) => (load?.cpu == null ? NONE : `${Math.round(load.cpu * 100)} %`)},
    {head: 'Uptime', number: true, cell: ({uptimeMs}) => (uptimeMs == null ? NONE : duration(uptimeMs))},
];

function Role({answers, problem, role}) {
    return answers
        ? html`<span class=${role === 'leader' ? 'tag strong' : ''}>${role}</span>`
        : html`<strong class="bad">not responding</strong> <span class="hint"><${Visible} text=${problem ?? ''} /></span>`;
}

export const Members = ({of}) => html`<${Table} caption="Members" columns=${COLUMNS} rows=${of}
    keyOf=${({id, address}) => `${id} ${address}`} look=${({answers}) => (answers ? '' : 'bad')} />`;
