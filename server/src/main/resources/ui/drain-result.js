// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What the console says after a drain.
import { html } from './preact.js';
import { Success } from './success.js';
import { count, t } from './text.js';

/**
 * @typedef {{ address: string, services: { name: string, namespace: string, group: string }[], total: number,
 *   command: string }} AddressInTraffic
 */

/** @param {AddressInTraffic} rest */
export function trafficWarning({ address, services, total, command }) {
  const names = services.map(({ name, namespace, group }) => `${name} (${namespace}/${group})`).join(', ');
  const all = total > services.length ? `${names} ${t('and {0} more', count(total - services.length))}` : names;
  return t('{0} stays in traffic in {1}. Before you stop the application, run: {2}', address, all, command);
}

/** @param {boolean} staysInTraffic whether a drained address may still get calls */
export const drainedText = (staysInTraffic) => (staysInTraffic
  ? t('All subscribers have the new list, but the application may still get calls.')
  : t('All subscribers have the new list. Let running requests finish, then stop the application.'));

/** The success of a drain, for as long as it is true. @param {{ isBack?: boolean, children: unknown }} props */
export const DrainResult = ({ isBack, children }) => (isBack
  ? html`<p class="bad" role="alert">${t('Not all of these instances are drained any more, so they may get calls.')}</p>`
  : html`<${Success}>${children}<//>`);
