// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The health of a service, as the list, its page and the search field show it.
import { html } from './preact.js';
import { lookUp, useCall } from './api.js';
import { Badge } from './parts.js';
import { serviceHref } from './route.js';
import { count, t } from './text.js';

/**
 * @typedef {import('./graph-nodes.js').Service} Service
 * @typedef {{service: Service, instances?: number, healthyInstances?: number, zeroWeightInstances?: number}} Summary
 * @typedef {{key: {ip: string, port: number}, app?: string, problem?: string}} FoundInstance
 * @typedef {{summary: Summary, instances?: FoundInstance[], matching?: number, disabled?: number}} Found
 */

/** The kind and text of the badge. @param {Summary} summary */
function health({ instances = 0, healthyInstances = 0, zeroWeightInstances = 0 }) {
  if (!instances) return ['warn', t('no enabled instance')];
  if (!healthyInstances) return ['bad', t('no healthy instance')];
  if (zeroWeightInstances === healthyInstances) return ['bad', t('no calls: weight 0')];
  if (healthyInstances < instances) return ['warn', t('{0} unhealthy', count(instances - healthyInstances))];
  return zeroWeightInstances ? ['warn', t('{0} with weight 0', count(zeroWeightInstances))] : ['good', t('healthy')];
}

/** @param {Summary} summary */
export function healthBadge(summary) {
  const [kind, text] = health(summary);
  return html`<span class=${kind === 'bad' ? 'health failing' : 'health'}><${Badge} kind=${kind}>${text}<//></span>`;
}

/** @param {number} [disabled] the drained or disabled instances, which a summary omits */
export const disabledBadge = (disabled) => Boolean(disabled) && html` <${Badge} kind="paused">${
  t('{0} drained or disabled', count(disabled))}<//>`;

/** @param {Summary} summary */
export const healthyShare = ({ instances = 1, healthyInstances = 0, zeroWeightInstances = 0 }) => (
  (healthyInstances - zeroWeightInstances) / instances);

/** Healthy instances are green, other enabled ones red, the rest gray. @type {(s: Summary, d?: number) => unknown} */
export function healthBar(summary, disabled) {
  const { instances = 0 } = summary;
  const enabled = instances && 100 * instances / (instances + (disabled ?? 0));
  return html`<svg class="health-bar" aria-hidden="true"><rect width=${`${enabled}%`} height="100%" />
    <rect width=${`${enabled * healthyShare(summary)}%`} height="100%" /></svg>`;
}

/**
 * Counts the drained or disabled instances of the services that a search finds. Only operators of a service get them.
 * @param {object | null} search a request of Registry.Search
 * @returns {(service: Service) => number | undefined}
 */
export function useDisabled(search) {
  const { data } = useCall('Registry/Search', search && { ...search, problems: true }, 'tick', lookUp);
  /** @type {Found[]} */
  const found = data?.services ?? [];
  const counts = new Map(found.map(({ summary, disabled }) => [serviceHref(summary.service), disabled]));
  return (service) => counts.get(serviceHref(service));
}
