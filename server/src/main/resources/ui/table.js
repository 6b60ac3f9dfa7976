// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A table that sorts, filters, pages and selects rows.
import { html, render, useLayoutEffect, useRef, useState } from './preact.js';
import { hasAddress } from './hosts.js';
import { compare, sortKey } from './order.js';
import { count, t } from './text.js';

/**
 * @template Row
 * @typedef {[title: string, cell: (row: Row) => unknown, kind?: string, sortValue?: (row: Row) => unknown]} Column
 */

/**
 * @typedef {{number: number, previous: (() => void) | null, next: (() => void) | null}} Position
 * @typedef {Position & {query: string, isPart: boolean, onArranged: (isArranged: boolean) => void}} Source
 *   A list that the server pages. `isPart` says that the larger page for sorting and filtering has arrived.
 */

/** @typedef {{title: string | null, sign: number}} Order The sign is 1 for ascending, and 0 for unsorted. */

const ROWS_WITHOUT_FILTER = 10;

/**
 * The text that a cell shows. It may render components, so no hook may be called after it.
 * @param {unknown} node
 * @returns {string}
 */
function textOf(node) {
  if (Array.isArray(node)) return node.map(textOf).join('');
  if (!node || typeof node !== 'object') return typeof node === 'boolean' ? '' : String(node ?? '');
  const { type, props } = /** @type {{type: unknown, props: {children?: unknown}}} */ (node);
  if (typeof type === 'string') return `${textOf(props.children)} `;
  const scratch = document.createElement('div');
  render(node, scratch);
  const text = `${scratch.textContent} `;
  render(null, scratch);
  return text;
}

/** @type {<Row>(column: Column<Row>) => boolean} */
const hasData = ([title, , kind]) => Boolean(title) && kind !== 'actions';

/** @type {<Row>(rows: Row[], columns: Column<Row>[], search: string) => Row[]} */
const filtered = (rows, columns, search) => rows.filter((row) => {
  const text = columns.filter(hasData).map(([, cell]) => textOf(cell(row))).join(' ').toLowerCase();
  return search.toLowerCase().split(' ').every((word) => text.includes(word) || hasAddress(text, word));
});

/** @type {<Row>(rows: Row[], column: Column<Row>, sign: number) => Row[]} */
const sorted = (rows, [, cell, , sortValue], sign) => rows
  .map((row) => ({ row, key: sortKey(sortValue ? sortValue(row) : textOf(cell(row))) }))
  .sort((a, b) => sign * compare(a.key, b.key))
  .map(({ row }) => row);

/**
 * @template Row
 * @param {{column: Column<Row>, sign: number, onSort: () => void}} props The sign is 0 for an unsorted column.
 */
function Heading({ column, sign, onSort }) {
  const [title, , kind] = column;
  return html`<th scope="col" class=${kind} aria-sort=${['descending', null, 'ascending'][sign + 1]}>${hasData(column)
    ? html`<button type="button" class="sort" onClick=${onSort}>${title}</button>`
    : html`<span class="skip">${title || t('Actions')}</span>`}</th>`;
}

/** @param {Position} props */
const Pages = ({ number, previous, next }) => (previous || next) && html`<div class="row paging">
  <button type="button" disabled=${!previous} onClick=${previous}>${t('Previous page')}</button>
  <span class="soft">${t('Page {0}', number)}</span>
  <button type="button" disabled=${!next} onClick=${next}>${t('Next page')}</button></div>`;

/** Leads through a list that is too long to sort at once. @param {Position & {size: number}} props */
const Parts = ({ number, previous, next, size }) => (previous || next) && html`<div class="notice" role="status">
  ${t('Sorting and filtering cover only the {1} {1|row|rows} in part {0} of this list.', number, count(size))}
  <div class="row"><button type="button" disabled=${!previous} onClick=${previous}>${t('Previous part')}</button>
    <button type="button" disabled=${!next} onClick=${next}>${t('Next part')}</button></div></div>`;

/**
 * Returns a function that cuts rows to the open page.
 * @param {string} view the first page opens when it changes
 * @param {number} pageRows
 * @returns {<Row>(rows: Row[]) => [Row[], Position]}
 */
function usePage(view, pageRows) {
  const [wanted, open] = useState(0);
  useLayoutEffect(() => open(0), [view]);
  return (rows) => {
    const last = Math.max(0, Math.ceil(rows.length / pageRows) - 1);
    const index = Math.min(wanted, last);
    return [rows.slice(index * pageRows, (index + 1) * pageRows), {
      number: index + 1,
      previous: index > 0 ? () => open(index - 1) : null,
      next: index < last ? () => open(index + 1) : null,
    }];
  };
}

/**
 * On a narrow screen each row is a card.
 * @template {{key?: unknown}} Row
 * @param {object} props
 * @param {string} props.caption
 * @param {Column<Row>[]} props.columns
 * @param {Row[]} props.rows
 * @param {unknown} [props.empty] shown if there are no rows
 * @param {boolean} [props.filter] whether there is a filter field; by default, long tables have one
 * @param {number} [props.pageRows] how many rows a page has; by default, all
 * @param {Source} [props.source]
 * @param {{text: string, onInput: (text: string) => void, hint?: string, summary?: unknown}} [props.search]
 *   a filter that the server applies
 * @param {{order: Order, onSort: (order: Order) => void, position: Position}} [props.paged] the server sorts and pages
 * @param {boolean} [props.truncated] whether the list has reached a limit of the server
 * @param {(rows: Row[], clear: () => void) => unknown} [props.selection] the toolbar; also called with no rows
 */
export function Table({
  caption, columns, rows, empty, filter, pageRows = Number.MAX_SAFE_INTEGER, source, truncated, selection, search: remote, paged,
}) {
  const [search, setSearch] = useState('');
  const [ownOrder, setOwnOrder] = useState({ title: null, sign: 0 });
  const { order, onSort: setOrder } = paged ?? { order: ownOrder, onSort: setOwnOrder };
  const [, show] = useState(null);
  const keys = useRef(new Set());
  const sortColumn = columns.find(([title]) => title === order.title);
  const isArranged = Boolean(sortColumn || search);
  useLayoutEffect(() => source?.onArranged(isArranged), [isArranged]);
  const pageOf = usePage(JSON.stringify([order, search, source?.query]), pageRows);

  const hasFilter = filter ?? (rows.length > ROWS_WITHOUT_FILTER || Boolean(source?.previous) || search !== '' || Boolean(remote?.text || paged?.position.previous));
  const matching = hasFilter && search ? filtered(rows, columns, search) : rows;
  const [shown, position] = pageOf(sortColumn && !paged ? sorted(matching, sortColumn, order.sign) : matching);
  // A row that disappears loses its selection, also if it comes back.
  const selected = shown.filter((row) => keys.current.has(row.key));
  keys.current = new Set(selected.map((row) => row.key));

  /** @param {Row[]} next */
  const select = (next) => {
    keys.current = new Set(next.map((row) => row.key));
    show({});
  };
  /** @param {Row} row */
  const checkBox = (row) => html`<td class="select"><input type="checkbox" checked=${keys.current.has(row.key)}
    aria-label=${t('Select {0}', textOf(columns[0][1](row)).trim())}
    onChange=${() => select(shown.filter((each) => keys.current.has(each.key) !== (each === row)))} /></td>`;
  /** @param {Column<Row>} column */
  const heading = (column) => {
    const sign = column === sortColumn ? order.sign : 0;
    const onSort = () => setOrder({ title: column[0], sign: -sign || 1 });
    return html`<${Heading} column=${column} sign=${sign} onSort=${onSort} />`;
  };
  const isAllSelected = selected.length === shown.length;

  // The toolbar stays without rows, because it may show the result of the action that removed them.
  return html`<div class="table">
    ${(hasFilter || selection) && html`<div class="toolbar">
      ${hasFilter && html`<input type="search" aria-label=${t('Filter rows')} placeholder=${remote?.hint ?? t('Filter rows')}
        maxlength="256" value=${remote?.text ?? search}
        onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => (remote?.onInput ?? setSearch)(target.value)} />`}
      ${remote?.summary && html`<strong role="status">${remote.summary}</strong>`}
      ${selection?.(selected, () => select([]))}
      <span class="soft" aria-live="polite">${selected.length > 0 && t('{0} selected', selected.length)}</span>
    </div>`}
    ${isArranged && source?.isPart && html`<${Parts} ...${source} size=${rows.length} />`}
    ${isArranged && truncated && html`<div class="notice" role="status">
      ${t('This list has reached the limit of the server. Sorting and filtering cover only its {0} {0|row|rows}.', count(rows.length))}</div>`}
    ${!shown.length && html`<p class="soft">${rows.length || remote?.text ? t('No row matches the filter.') : empty}</p>`}
    ${shown.length > 0 && html`<div class="scroll" tabindex="0" role="region" aria-label=${caption}><table>
      <thead><tr>
        ${selection && html`<td class="select"><input type="checkbox" aria-label=${t('Select all rows')}
          checked=${isAllSelected} indeterminate=${selected.length > 0 && !isAllSelected}
          onChange=${() => select(isAllSelected ? [] : shown)} /></td>`}
        ${columns.map(heading)}
      </tr></thead>
      <tbody>${shown.map((row) => html`<tr key=${row.key ?? rows.indexOf(row)}>
        ${selection && checkBox(row)}
        ${columns.map(([title, cell, kind]) => html`<td class=${kind} data-title=${title}>${cell(row)}</td>`)}
      </tr>`)}</tbody>
    </table></div>`}
    <${Pages} ...${paged?.position ?? (source && !isArranged ? source : position)} />
  </div>`;
}
