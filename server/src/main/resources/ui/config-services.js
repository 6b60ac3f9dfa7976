// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The services that a change of a configuration reaches.
import { html } from './preact.js';
import { usePermittedCall } from './config-versions.js';
import { silence } from './poll.js';
import { serviceHref } from './route.js';
import { count, t } from './text.js';

/** @import { ConfigKey, GrayRule } from './config-versions.js' */
/** @typedef {{ service: import('./problem-groups.js').Service, instances: number }} Reached */

/** @param {Reached & { namespace: string }} props */
function Entry({ service, instances, namespace }) {
  const place = [service.namespace !== namespace && service.namespace, service.group !== 'DEFAULT_GROUP' && service.group];
  return html`<li><a href=${serviceHref(service, { tab: 'configs' })}>${service.name}</a>${' '}
    ${[...place, t('{0} {0|instance|instances}', count(instances))].filter(Boolean).join(' · ')}</li>`;
}

/** @param {{ configKey: ConfigKey, rule?: GrayRule, gray?: string, deletion?: boolean, when?: 'tick' | 'once' }} props */
export function ReachedServices({ configKey: key, rule, gray, deletion, when }) {
  const { data, error } = usePermittedCall('write', 'Overview/ListReachedServices', { key, rule, gray, deletion }, when);
  if (error) return html`<p class="warn">${t('The services that a change reaches are unknown.')}</p>`;
  if (!data) return null;
  /** @type {{ services?: Reached[], total?: number, otherListeners?: number }} */
  const { services = [], total = 0, otherListeners } = data;
  const doubt = silence(data)?.message
    ?? (data.awaitsReconnects && t('A server is starting, stopping or behind, so listeners may be missing.'));
  return html`${total > 0 && html`<p><strong>${t('A change reaches {0} {0|service|services}:', count(total))}</strong></p>
      <ul class="recipients" aria-label=${t('Services')}>
        ${services.map((each) => html`<${Entry} ...${each} namespace=${key.namespace} />`)}
        ${total > services.length && html`<li>${t('and {0} more', count(total - services.length))}</li>`}</ul>`}
    ${otherListeners && html`<p class="soft">${t('Listeners without a known service: {0}.', count(otherListeners))}</p>`}
    ${doubt && html`<p class="warn">${doubt}</p>`}`;
}
