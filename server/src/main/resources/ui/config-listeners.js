// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The applications that listen to a configuration.
import { html } from './preact.js';
import { incomplete } from './api.js';
import { mayWrite } from './config-parts.js';
import { ReachedServices } from './config-services.js';
import { usePermittedCall } from './config-versions.js';
import { appText, nameText } from './listener-name.js';
import { compare, sortKey } from './order.js';
import { address, Badge, Failure, Table } from './parts.js';
import { configHref } from './route.js';
import { count, number, revisionText, t } from './text.js';

/** @import { ConfigState, GrayRule } from './config-versions.js' */
/**
 * @typedef {{ address: string, port?: number, reportedIp?: string, app?: string, user?: string, revision?: string,
 *   current?: boolean, state?: string, error?: string, gray?: string, server?: string, reached?: boolean,
 *   restartProperties?: string[], overriddenProperties?: Record<string, string>,
 *   name: import('./listener-name.js').Name }} Listener
 */

const MAX_NAMED = 20;

const Denied = () => html`<p class="soft">${t('Only users who may change this configuration can see its listeners.')}</p>`;

/** @param {Listener} listener */
function connectionOf({ address: ip, port, reportedIp }) {
  const connected = port ? address({ ip, port }) : ip;
  return reportedIp ? t('{0} via {1}', reportedIp, connected) : connected;
}

/** @param {Listener} listener */
function stateOf({ state, error, current, restartProperties = [] }) {
  if (state === 'STATE_REJECTED') return html`<span class="bad">${t('rejected: {0}', error)}</span>`;
  if (!current) return html`<${Badge} kind="warn">${t('behind')}<//>`;
  if (state === 'STATE_NEEDS_RESTART') {
    return html`<${Badge} kind="warn">${t('may need a restart')}<//> <span class="mono">${restartProperties.join(', ')}</span>`;
  }
  return html`<${Badge} kind="good">${state === 'STATE_APPLIED' ? t('applied') : t('delivered')}<//>`;
}

/** @param {Listener} listener */
const overriddenOf = ({ overriddenProperties = {} }) => Object.entries(overriddenProperties)
  .map(([property, source]) => html`<div class="warn">${t('{0} is overridden by {1}', property, source)}</div>`);

/** The server does not know which revision a listener uses after a rejection. @param {Listener} listener */
function revisionOf({ revision, error }) {
  if (!revision) return '';
  return error ? t('{0} (not applied)', revisionText(revision)) : revisionText(revision);
}

/** The version that a listener should have. @param {Listener} listener */
function versionOf({ gray }) {
  if (!gray) return t('Stable version');
  return gray.startsWith('rollout_') ? t('Canary rollout') : t('Gray version {0}', gray);
}

/** @type {import('./table.js').Column<Listener>[]} */
export const listenerColumns = [
  [t('Application'), (row) => appText(row.name)],
  [t('Address'), (row) => html`<span class="mono">${row.name.address}</span>`],
  [t('Received revision'), revisionOf, 'number', (row) => number(row.revision)],
  [t('Version'), versionOf],
  [t('State'), (row) => html`${stateOf(row)}${overriddenOf(row)}`],
];

/** @type {import('./table.js').Column<Listener>[]} */
const columns = [
  ...listenerColumns,
  [t('User'), (row) => row.user],
  [t('Connection'), (row) => html`<span class="mono soft">${connectionOf(row)}</span>`],
  [t('Server'), (row) => row.server ?? t('this server')],
];

/** @param {{ config: ConfigState }} props */
export function Listeners({ config }) {
  const { data, error, isDenied } = usePermittedCall('write', 'Config/ListListeners', { key: config.key });
  /** @type {Listener[]} */
  const listeners = data?.listeners ?? [];
  const rows = listeners.map((each, index) => ({ ...each, key: `${each.address} ${index}` }));
  const current = rows.filter((row) => row.current && row.state !== 'STATE_REJECTED').length;
  const restarts = rows.filter((row) => row.state === 'STATE_NEEDS_RESTART').length;
  /** @type {string[]} */
  const heirs = data?.inheritingNamespaces ?? [];
  return html`<section class="card config-stack"><${Failure} error=${error ?? incomplete(data)} />
    ${mayWrite(config.key) && html`<${ReachedServices} configKey=${config.key} />`}
    ${isDenied && html`<${Denied} />`}
    ${rows.length > 0 && html`<p class=${current < rows.length ? 'bad' : 'soft'}>
      ${t('{0} of {1} {1|listener is|listeners are} up to date.', count(current), count(rows.length))}</p>`}
    ${restarts > 0 && html`<div class="notice">${t('Listeners that may need a restart to use all values: {0}.', count(restarts))}</div>`}
    ${heirs.length > 0 && html`<p>${t('Inheriting namespaces have their own lists of listeners:')}
      ${heirs.map((namespace, index) => html`${index ? ', ' : ' '}
        <a href=${configHref({ ...config.key, namespace }, { tab: 'listeners' })}>${namespace}</a>`)}</p>`}
    ${data && html`<${Table} caption=${t('Listeners')} rows=${rows} columns=${columns}
      empty=${t('This configuration has no listeners.')} />`}
    ${rows.some((row) => row.state === 'STATE_APPLIED') && html`<p class="soft">
      ${t('Applied means that a client has the new values: in a Spring application, its environment and its refreshed beans. Code that has kept a copy of a value may still use the old one.')}</p>`}
  </section>`;
}

/**
 * Who gets a change. `gray` names a gray release that the change replaces or ends.
 * @param {{ config: ConfigState, mode: 'all' | 'canary' | 'gray' | 'delete', gray?: string, rule?: GrayRule }} props
 */
export function Recipients({ config, mode, gray, rule }) {
  const { data, error, isDenied } = usePermittedCall('write', 'Config/ListListeners', { key: config.key, rule }, 'once');
  /** @type {Listener[]} */
  const listeners = data?.listeners ?? [];
  const kept = config.grays.filter((each) => mode !== 'delete' && each.gray !== gray).map((each) => each.gray);
  const matching = listeners.filter((each) => !rule || each.reached);
  const reached = matching.filter((each) => !kept.includes(each.gray))
    .sort((one, other) => compare(sortKey(nameText(one.name)), sortKey(nameText(other.name))));
  const numbers = [count(reached.length), count(listeners.length)];
  return html`<${Failure} error=${error ?? incomplete(data)} />
    <${ReachedServices} configKey=${config.key} rule=${rule} gray=${gray} deletion=${mode === 'delete'} when="once" />
    ${isDenied && html`<${Denied} />`}
    ${data?.inheritingNamespaces && html`<div class="notice">
      ${t('It also reaches the inheriting namespaces {0}. The list below omits their listeners.',
        data.inheritingNamespaces.join(', '))}</div>`}
    ${data && !error && html`<p role="status" class=${rule && !reached.length ? 'bad' : ''}>${mode === 'canary'
        ? t('Step by step, it reaches {0} of {1} {1|listener|listeners}.', ...numbers)
        : t('It reaches {0} of {1} {1|listener|listeners}.', ...numbers)}
        ${matching.length > reached.length
          && ` ${t('Listeners that keep their gray version: {0}.', count(matching.length - reached.length))}`}</p>
      ${reached.length > 0 && html`<details><summary>${t('Addresses of the listeners')}</summary><ul class="recipients">
        ${reached.slice(0, MAX_NAMED).map((each) => html`<li>${nameText(each.name)}</li>`)}
        ${reached.length > MAX_NAMED && html`<li>${t('and {0} more', count(reached.length - MAX_NAMED))}</li>`}
      </ul></details>`}`}`;
}
