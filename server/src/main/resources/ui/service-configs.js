// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The configurations that the instances of a service listen to.
import { html } from './preact.js';
import { call } from './api.js';
import { listenerColumns } from './config-listeners.js';
import { Failure, Table } from './parts.js';
import { silence, usePoll } from './poll.js';
import { joined } from './problem-groups.js';
import { configHref } from './route.js';
import { count, revisionText, t } from './text.js';

/**
 * @typedef {{ key: import('./config-versions.js').ConfigKey, inheritedFrom?: string, stableRevision?: string,
 *   instances: number, listeners?: import('./config-listeners.js').Listener[] }} Used
 */

const PAUSE_MS = 3000;

/** @param {{ used: Used }} props */
function UsedConfig({ used: { key, inheritedFrom, stableRevision, instances, listeners = [] } }) {
  const rows = listeners.map((each) => ({ ...each, key: each.name?.address }));
  const facts = joined(key.group !== 'DEFAULT_GROUP' && key.group,
    inheritedFrom && t('inherited from {0}', inheritedFrom),
    stableRevision ? t('stable revision {0}', revisionText(stableRevision)) : t('no stable version'),
    t('{0} {0|instance|instances}', count(instances)));
  return html`<section class="card config-stack used-config">
    <h2><a href=${configHref(key)}>${key.dataId}</a> <small class="soft">${facts}</small></h2>
    ${rows.length ? html`<${Table} caption=${`${key.group}/${key.dataId}`} rows=${rows} columns=${listenerColumns}
      truncated=${instances > rows.length} />`
    : html`<p class="soft">${t('Only users who may change this configuration can see its listeners.')}</p>`}
    ${rows.length > 0 && instances > rows.length && html`<p>${t('and {0} more', count(instances - rows.length))}</p>`}
  </section>`;
}

/** @param {{ service: import('./claims.js').Service }} props */
export function ServiceConfigs({ service }) {
  const { data, error } = usePoll(() => call('Overview/ListServiceConfigs', { service }), PAUSE_MS);
  /** @type {Used[]} */
  const configs = data?.configs ?? [];
  const truncated = data?.truncated && { message: t('Incomplete: the service has too many instances or configurations.') };
  return html`<div class="spaced"><${Failure} error=${error ?? silence(data) ?? truncated} />
    ${data && !configs.length
      && html`<p class="card soft">${t('No instance is known to listen to a configuration that you may read.')}</p>`}
    ${configs.map((each) => html`<${UsedConfig} key=${JSON.stringify(each.key)} used=${each} />`)}</div>`;
}
