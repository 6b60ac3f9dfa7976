// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The consumers of a service, and whether they have its current list.
import { html } from './preact.js';
import { incomplete, lostWarning, useCall } from './api.js';
import { clientLink } from './instance-explanation.js';
import { Badge, callerNames, Failure, Table } from './parts.js';
import { count, duration, number, t } from './text.js';

/**
 * @typedef {{ app?: string, host: string, namespace: string, server?: string }} Caller
 * @typedef {{ app?: string, address?: string, namespace?: string, server?: string, clientId?: string, state?: string,
 *   behindMs?: string }} Consumer
 */

/** @type {Record<string, [string, string]>} */
const states = {
  STATE_CONFIRMED: ['good', t('has the list')],
  STATE_SENT: ['good', t('was sent the list')],
  STATE_UNCONFIRMED: ['warn', t('has not confirmed the list yet')],
  STATE_SLOW: ['bad', t('slow consumer')],
  STATE_STARTUP_GRACE: ['warn', t('waits for the end of startup grace')],
  STATE_DISCONNECTED: ['bad', t('has lost its connection')],
};

/** @type {import('./table.js').Column<Consumer>[]} */
const columns = [
  [t('Application'), (row) => row.app ?? '-'],
  [t('Address'), (row) => html`<span class="mono">${row.address}</span>`],
  [t('State'), ({ state = '' }) => states[state] && html`<${Badge} kind=${states[state][0]}>${states[state][1]}<//>`],
  [t('Behind for'), (row) => row.behindMs && duration(row.behindMs), 'number', (row) => number(row.behindMs)],
  [t('Namespace'), (row) => row.namespace],
  [t('Client'), (row) => row.clientId && clientLink(row.clientId)],
  [t('Server'), (row) => row.server ?? t('this server')],
];

/** @param {{ polledAgoMs?: string } | undefined} data */
const polled = (data) => data?.polledAgoMs !== undefined
  && t('Last polled {0} ago. Consumers that only poll or use DNS are not listed.', duration(data.polledAgoMs));

/**
 * One row for each subscriber. The list of callers adds its namespace, and the consumers beyond the first 1,000.
 * @param {Consumer[]} subscribers @param {Caller[]} callers @returns {Consumer[]}
 */
function join(subscribers, callers) {
  const others = new Set(callers);
  const joined = subscribers.map((subscriber) => {
    const hosts = [subscriber.address, subscriber.address?.replace(/^\[|]?:\d+$/g, '')];
    const own = callers.filter(({ host, app }) => hosts.includes(host) && (!subscriber.app || app === subscriber.app));
    own.forEach((caller) => others.delete(caller));
    /** @param {'app' | 'namespace'} field */
    const anyOf = (field) => [...new Set(own.map((caller) => caller[field] ?? '-'))].join(' / ') || undefined;
    return { app: anyOf('app'), namespace: anyOf('namespace'), ...subscriber };
  });
  return [...joined, ...[...others].map((caller) => ({ ...caller, address: caller.host }))];
}

/** @param {{ service: import('./claims.js').Service }} props */
export function Consumers({ service }) {
  const { data, error } = useCall('Operator/GetPropagation', { service }, 'tick');
  const callers = useCall('Diagnosis/ListCallers', { service }, 'tick');
  const failure = error ?? callers.error ?? incomplete(data) ?? incomplete(callers.data);
  const rows = join(data?.progress ?? [], callers.data?.callers ?? [])
    .map((each, index) => ({ ...each, key: `${each.clientId} ${index}` }));
  const current = count(number(data?.subscribers) - number(data?.behind));
  return html`<section class="card"><${Failure} error=${failure} />
    ${lostWarning(data) && html`<p class="bad">${lostWarning(data)}</p>`}
    ${data?.subscribers && html`<p class=${data.behind ? 'bad' : 'soft'}>
      ${t('{0} of {1} {1|subscriber has|subscribers have} the current list.', current, count(data.subscribers))}</p>`}
    ${data && html`<${Table} caption=${t('Consumers')} rows=${rows} empty=${failure ? '' : t('No subscribers.')}
      truncated=${data.subscribers > data.progress?.length} columns=${columns} />`}
    ${polled(callers.data) && html`<p class="soft">${polled(callers.data)}</p>`}</section>`;
}

/** The consumers in one sentence, for a confirmation. @param {{ service: import('./claims.js').Service }} props */
export function AffectedConsumers({ service }) {
  const { data, error } = useCall('Diagnosis/ListCallers', { service }, 'never');
  const names = data?.callers && t('Affected consumers: {0}.', callerNames(data.callers));
  return html`<p>${names ?? (data && !data.problem && t('No subscribers.'))} ${polled(data)}</p>
    <${Failure} error=${error ?? incomplete(data)} />`;
}
