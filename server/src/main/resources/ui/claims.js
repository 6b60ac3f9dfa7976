// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The registrations of a service as rows, and the writes that depend on what a row has shown.
import { call, MAX_PAGE_SIZE } from './api.js';
import { t } from './text.js';

/**
 * @typedef {{ namespace: string, group: string, name: string }} Service
 * @typedef {{ ip: string, port: number, cluster: string }} InstanceKey
 * @typedef {{ enabled?: boolean, weight?: number, metadata?: Record<string, string> }} Values
 * @typedef {InstanceKey & Values & { healthy?: boolean, ephemeral?: boolean }} Instance
 * @typedef {Values & { drains?: string[], withoutDrains?: Values }} Override
 * @typedef {{ instance: Instance, override?: Override, clientId?: string, newest?: boolean, held?: boolean,
 *   health?: string, sinceHeartbeatMs?: string,
 *   slowStartPercent?: number, states?: State[], zone?: string }} Claim
 * @typedef {{ kind?: string, sinceMs?: string, cause?: string, codedCause?: object }} State
 * @typedef {ReturnType<typeof rowOf>} Row
 * @typedef {Record<string, string>} Fields
 */

/** A registration with the values in force: the override before the registered ones. @param {Claim} claim */
export function rowOf(claim) {
  const { instance, override = {} } = claim;
  // Users who may only read get an instance without its registration.
  const health = claim.health ?? (instance.healthy === false ? 'HEALTH_REGISTERED_UNHEALTHY' : 'HEALTH_HEALTHY');
  // Two spellings of one address are two rows.
  const name = `${instance.ip}:${instance.port ?? 0}@${instance.cluster}`;
  return {
    ...claim,
    override,
    key: claim.newest ? name : `${name} ${claim.clientId}`,
    instanceKey: { ip: instance.ip, port: instance.port, cluster: instance.cluster },
    enabled: override.enabled ?? instance.enabled ?? true,
    weight: override.weight ?? instance.weight ?? 1,
    health,
    healthy: health === 'HEALTH_HEALTHY',
    metadata: { ...instance.metadata, ...override.metadata },
    // What an edit is based on.
    overridden: override.withoutDrains ?? { enabled: override.enabled, weight: override.weight, metadata: override.metadata },
    isDrained: Boolean(override.drains),
    // Those of hosts, zones and applications. Only undrain ends them.
    drains: (override.drains ?? []).filter((each) => each !== 'instance'),
  };
}

/** @param {Record<string, unknown>} entries */
export const pairs = (entries) => Object.entries(entries).filter(([, value]) => value !== undefined)
  .map(([key, value]) => `${key}=${value}`).sort();

/** @param {Values} override */
export const overrideText = ({ enabled, weight, metadata = {} }) =>
  [...pairs({ enabled, weight }), ...pairs(metadata)].join(' ');

/** The request for some instances as they are now. @param {Service} service @param {Row[]} rows */
export const requestFor = (service, rows) => (
  { service, pageSize: MAX_PAGE_SIZE, instances: rows.map((row) => row.instanceKey) });

/**
 * The server rejects the request if it would replace a value that the row has not shown.
 * @param {Service} service @param {Row} shown
 */
const editOf = (service, shown) => ({ service, instance: shown.instanceKey, expected: shown.overridden });

/**
 * Ends the drain that the row has shown, and returns the decision to the application. Only an instance that is not
 * drained is enabled against its application.
 * @param {Service} service @param {Row} shown
 */
export async function enable(service, shown) {
  const isDisabledByApplication = shown.instance.enabled === false;
  const beatsApplication = isDisabledByApplication && !shown.isDrained;
  if (beatsApplication || shown.overridden.enabled === false) {
    const values = beatsApplication ? { enabled: true } : { clearEnabled: true };
    const { drains } = await call('Operator/SetOverride', { ...editOf(service, shown), ...values });
    if (drains && !shown.isDrained) throw new Error(t('Drained: {0}', drains.join(', ')));
  }
  if (!shown.isDrained) return;
  const { services = [] } = await call('Drains/Undrain', { selector: { instance: { service, key: shown.instanceKey } } });
  if (isDisabledByApplication && !shown.overridden.enabled) {
    throw new Error(t('The drain has ended, but the application has disabled the instance. To override that, close the dialog and choose Enable again.'));
  }
  if (services[0]?.problem) throw new Error(services[0].problem);
}

/** @param {Service} service @param {Row} shown */
export async function removeOverride(service, shown) {
  await call('Operator/RemoveOverride', editOf(service, shown));
}

/** Sends only the fields that are filled in. @param {Service} service @param {Row} shown @param {Fields} fields */
export async function change(service, shown, fields) {
  const [weight, key, value] = [fields.weight, fields.key.trim(), fields.value.trim()];
  if (!key && (value || fields.removes || !weight)) throw new Error(t('Enter a weight, or a metadata key with its value.'));
  // The server ignores these keys, because scripts send them back.
  if (/^roster\.drained[.-]/.test(key)) throw new Error(t('The key {0} is reserved for drains.', key));
  if (fields.removes && value) throw new Error(t('Leave the value empty to remove the key.'));
  if (fields.removes && !Object.hasOwn(shown.overridden.metadata ?? {}, key)) {
    throw new Error(t('No override has set {0}. Only the application can remove a key that it registers.', key));
  }
  await call('Operator/SetOverride', {
    ...editOf(service, shown),
    weight: weight ? Number(weight) : undefined,
    addedMetadata: key && !fields.removes ? { [key]: value } : undefined,
    removedMetadata: fields.removes ? [key] : undefined,
  });
}
