// Tables that become a list of cards where there is no room for columns.
import {html, useState} from '../vendor/preact.js';

/**
 * @param {object[]} columns {head, cell(row)}, and optionally number (right-aligned), by(row) (the sort key) and wide (its share
 *     of the remaining width; long words break only in such columns)
 * @param {function} keyOf returns a unique key for a row
 * @param {function} look returns the CSS class of a row that needs attention
 */
export function Table({caption, columns, rows, keyOf, look = () => ''}) {
    const [order, setOrder] = useState(null);
    // Explicit roles: browsers drop those of tables whose display is changed by the style.
    const parts = columns.reduce((sum, {wide = 0}) => sum + wide, 0);
    return html`<div class="table"><table role="table">
        <caption class="unseen">${caption}</caption>
        <colgroup>${columns.map(({wide}) => html`<col style=${wide ? {width: `${(100 * wide) / parts}%`} : null} />`)}</colgroup>
        <thead role="rowgroup"><tr role="row">${columns.map(column => html`<${Head} ...${{column, order, setOrder}} />`)}</tr></thead>
        <tbody role="rowgroup">${sorted(rows, order).map(row => html`<tr key=${keyOf(row)} role="row" class=${look(row)}>
            ${columns.map((column, i) => html`<${i === 0 ? 'th' : 'td'} ...${i === 0 ? {role: 'rowheader', scope: 'row'} : {role: 'cell'}}
                class=${kind(column)} data-label=${column.head}><div>${column.cell(row)}</div><//>`)}
        </tr>`)}</tbody>
    </table></div>`;
}

const kind = column => [column.number && 'number', column.wide && 'wide'].filter(Boolean).join(' ');

function Head({column, order, setOrder}) {
    const isOrder = order?.column.head === column.head;
    const sort = isOrder ? (order.isDown ? 'descending' : 'ascending') : null;
    // Numeric columns sort in descending order first.
    const turn = () => setOrder({column, isDown: isOrder ? !order.isDown : column.number === true});
    return html`<th role="columnheader" scope="col" class=${kind(column)} aria-sort=${sort}>
        ${column.by
            ? html`<button type="button" class="sort" onClick=${turn}>${column.head}${isOrder && html`<span
                aria-hidden="true">${order.isDown ? '↓' : '↑'}</span>`}</button>`
            : column.head}
    </th>`;
}

function sorted(rows, order) {
    if (order === null) {
        return rows;
    }
    const {column: {by}, isDown} = order;
    const compare = (a, b) => (by(a) < by(b) ? -1 : by(a) > by(b) ? 1 : 0);
    return [...rows].sort((a, b) => (isDown ? compare(b, a) : compare(a, b)));
}
