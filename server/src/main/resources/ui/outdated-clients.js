// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The clients that do not use the version that they should have.
import { html } from './preact.js';
import { call } from './api.js';
import { nameText } from './listener-name.js';
import { Failure } from './parts.js';
import { usePoll } from './poll.js';
import { count, t } from './text.js';

/**
 * @typedef {{namespace: string, group: string, dataId: string}} ConfigKey
 * @typedef {{config: ConfigKey, app?: string, address: string, cause: string, restartProperties?: string[]}} Client
 * @typedef {{clients?: Client[], total?: number, truncated?: boolean, silentMembers?: string[]}} ClientList
 */

const PAUSE_MS = 3000;
const MAX_LINES = 10;

/** @param {Client} client */
export function causeOf({ config: { dataId }, cause, restartProperties = [] }) {
  if (cause === 'CAUSE_NEEDS_RESTART') {
    return t('may need a restart to use the current values of {0}: {1}', dataId, restartProperties.join(', '));
  }
  if (cause === 'CAUSE_ROLLED_BACK') return t('still has the rolled back content of {0}; restart it', dataId);
  if (cause === 'CAUSE_REJECTED') return t('has rejected the current version of {0}', dataId);
  return t('has not confirmed the current version of {0} yet', dataId);
}

/**
 * An error to show beside a list that lacks some members.
 * @param {ClientList} [list]
 */
export const gapIn = (list) => list?.silentMembers && {
  message: t('Outdated clients may be missing, because these servers did not respond: {0}',
    list.silentMembers.join(', ')),
};

/**
 * The clients that an ended rollout has left behind.
 * @param {{configKey: ConfigKey}} props
 * @returns {unknown}
 */
export function OutdatedClients({ configKey }) {
  const { data, error } = usePoll(() => call('Config/GetRollout', { key: configKey, outdatedClients: true }), PAUSE_MS);
  /** @type {ClientList} */
  const list = data?.outdatedClients ?? {};
  const shown = list.clients?.slice(0, MAX_LINES) ?? [];
  const rest = (list.total ?? 0) - shown.length;
  return html`<${Failure} error=${error ?? gapIn(list)} />
    ${shown.length > 0 && html`<div class="notice"><ul class="plain" aria-label=${t('Clients that may be outdated')}>
      ${shown.map((each) => html`<li><strong>${nameText(each)}</strong> ${causeOf(each)}</li>`)}
      ${rest > 0 && html`<li>${t('Not shown: {0}', count(rest))}${list.truncated && '+'}</li>`}</ul></div>`}`;
}
