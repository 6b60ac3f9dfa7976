// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page that searches the audit logs of all servers.
import { html } from './preact.js';
import { incomplete, useCall } from './api.js';
import { Failure, Scope, Table, useFilter } from './parts.js';
import { detailText, diffHref, targetText, userName } from './stored-text.js';
import { auditName, clock, fromServer, t } from './text.js';

/**
 * @typedef {{id: string, atMs: string, caller: string, action: string, outcome: string, target?: string,
 *   address?: string, detail?: string, server?: string, refused?: boolean, codedOutcome?: object}} AuditEvent
 * @typedef {import('./table.js').Column<AuditEvent>} Column
 */

const PAGE = 50;

/**
 * @param {string} time a local time, or empty
 * @returns {number} milliseconds since 1970; 0 for no bound
 */
const epochMs = (time) => Math.max(1, new Date(time).getTime()) || 0;

/** The server knows only the English word. @param {string} typed */
const inEnglish = (typed) => (typed === t('anonymous') ? 'anonymous' : typed);

/** @param {AuditEvent} event */
const outcome = (event) => fromServer(auditName(event.outcome), event.codedOutcome);

/** @returns {Column[]} */
const columns = () => [
  [t('Time'), (event) => html`${clock(event.atMs)}<div class="soft">${event.server}</div>`, '', (event) => event.atMs],
  [t('Who'), (event) => userName(event.caller)],
  [t('From'), (event) => html`<span class="mono">${event.address}</span>`],
  [t('Action'), (event) => auditName(event.action)],
  [t('Target'), (event) => html`${targetText(event)}<div class="soft mono">${detailText(event)}</div>`],
  [t('Outcome'), (event) => html`<span class=${event.refused ? 'bad' : ''}>${outcome(event)}</span>`],
  ['', (event) => diffHref(event) && html`<a href=${diffHref(event)}>${t('Show the diff')}</a>`, 'actions'],
];

/** @returns {unknown} the page */
export function Audit() {
  const filter = useFilter(PAGE);
  // A search may read all files of all servers, so it does not repeat by itself.
  const { data, error, reload, request } = useCall('Operator/ListAuditEvents', {
    allServers: true,
    text: filter.get('search'),
    caller: inEnglish(filter.get('caller')),
    kind: filter.get('kind') || undefined,
    sinceMs: epochMs(filter.get('since')),
    untilMs: epochMs(filter.get('until')),
    pageSize: filter.pageSize,
    pageToken: filter.after,
  }, 'never');
  /** @type {AuditEvent[]} */
  const events = data?.events ?? [];
  const empty = epochMs(filter.get('since')) > Date.now()
    ? t('The start time is in the future. Check the date and the time zone.') : t('No event matches.');
  const field = (/** @type {string} */ name, /** @type {string} */ type) =>
    html`<input type=${type} maxlength="256" defaultValue=${filter.get(name)} onChange=${filter.set(name)} />`;
  return html`<div class="head"><h1>${t('Audit')}</h1><${Scope} namespace=${null} /></div>
    <section class="card">
      <div class="row">
        <label>${t('Search')}${field('search', 'search')}</label>
        <label>${t('Who')}${field('caller', 'text')}</label>
        <label>${t('Kind')}<select value=${filter.get('kind')} onChange=${filter.set('kind')}>
          <option value="">${t('all')}</option>
          <option value="KIND_CHANGE">${t('Changes')}</option>
          <option value="KIND_ACCESS">${t('Logins and data access')}</option>
          <option value="KIND_DENIED">${t('Denied calls')}</option></select></label>
        <label>${t('Start time')}${field('since', 'datetime-local')}</label>
        <label>${t('End time')}${field('until', 'datetime-local')}</label>
        <button type="button" onClick=${reload}>${t('Refresh')}</button>
      </div>
      <${Failure} error=${error ?? incomplete(data)} />
      ${data && !error && html`<${Table} caption=${t('Audit')} columns=${columns()} empty=${empty}
        filter=${false} ...${filter.paging(data.nextPageToken, request)}
        rows=${events.map((event) => ({ ...event, key: event.id }))} />`}
    </section>`;
}
