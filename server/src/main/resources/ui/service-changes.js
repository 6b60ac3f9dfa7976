// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The recent changes of the instance list of a service.
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { address, Failure, Form, Table } from './parts.js';
import { clock, count, number, t } from './text.js';

/**
 * @typedef {{ atMs: string, revision: string, instance: import('./claims.js').InstanceKey, before?: object,
 *   after?: object, reason: string, clientId?: string, app?: string }} Change
 */

/** @type {Record<string, string>} */
const reasons = {
  REASON_REGISTERED: t('registered by its client'),
  REASON_DEREGISTERED: t('deregistered'),
  REASON_LOST: t('its client was lost'),
  REASON_EXPIRED: t('heartbeats were missing for too long'),
  REASON_CRASHED: t('its application has crashed'),
  REASON_REPLACED: t('another client serves the address'),
  REASON_REMOVED_ELSEWHERE: t('removed by another server'),
  REASON_HEARTBEATS_MISSING: t('heartbeats are missing'),
  REASON_HEARTBEATS_RETURNED: t('heartbeats have returned'),
  REASON_CHECK_FAILED: t('its health check fails'),
  REASON_CHECK_PASSED: t('its health check passes'),
  REASON_OVERRIDDEN: t('changed by an operator'),
  REASON_SLOW_START: t('next step of its slow start'),
};

/** @param {Change} change */
function what({ before, after, reason }) {
  if (!before) return html`<span class="good">${t('added')}</span>`;
  if (after) return t('changed');
  const isDisabled = ['REASON_OVERRIDDEN', 'REASON_REGISTERED'].includes(reason);
  return html`<span class="bad">${isDisabled ? t('disabled') : t('removed')}</span>`;
}

/** @type {import('./table.js').Column<Change>[]} */
const columns = [
  [t('Time'), (row) => clock(row.atMs), '', (row) => number(row.atMs)],
  [t('Instance'), (row) => html`<span class="mono">${address(row.instance)}</span>`],
  [t('What happened'), what],
  [t('Reason'), (row) => reasons[row.reason]],
  [t('Client'), (row) => html`<span class="mono">${row.clientId}</span> ${row.app}`],
];

/** The list as consumers saw it at an earlier time. @param {{ service: import('./claims.js').Service }} props */
function EarlierList({ service }) {
  const [list, setList] = useState(null);
  /** @param {import('./claims.js').Fields} fields */
  const submit = async ({ time }) => {
    const atMs = new Date(time).getTime();
    setList({ atMs, instances: (await call('Operator/ListInstancesAt', { service, atMs })).instances ?? [] });
  };
  return html`<${Form} submit=${submit} button=${t('Show')}><label>${t('The list at an earlier time')}
      <input name="time" type="datetime-local" step="1" required /></label><//>
    ${list && html`<p role="status">${t('{0} {0|instance|instances} at {1}:', count(list.instances.length), clock(list.atMs))}
      ${' '}<span class="mono">${list.instances.map(address).join('  ')}</span></p>`}`;
}

/** @param {{ service: import('./claims.js').Service }} props */
export function Changes({ service }) {
  const { data, error } = useCall('Operator/ListChanges', { service });
  /** @type {Change[]} */
  const changes = data?.changes ?? [];
  const rows = changes.map((each) => ({ ...each, key: JSON.stringify([each.revision, each.instance]) }));
  return html`<section class="card spaced"><h2>${t('Instance changes in detail')}</h2>
    <${EarlierList} service=${service} /><${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Recent changes')} rows=${rows} columns=${columns}
      empty=${t('The list has not changed since {0}.', clock(data.knownSinceMs))} />`}</section>`;
}
