// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The registrations of a service as rows, and the writes that depend on what a row has shown.
import { call } from './api.js';
import { t } from './text.js';

/**
 * @typedef {{ namespace: string, group: string, name: string }} Service
 * @typedef {{ ip: string, port: number, cluster: string }} InstanceKey
 * @typedef {{ enabled?: boolean, weight?: number, metadata?: Record<string, string> }} Values
 * @typedef {InstanceKey & Values & { healthy?: boolean, ephemeral?: boolean }} Instance
 * @typedef {Values & { drains?: string[] }} Override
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
    isDrained: Boolean(override.drains),
    // Those of hosts, zones and applications. Only undrain ends them.
    drains: (override.drains ?? []).filter((each) => each !== 'instance'),
  };
}

/** @param {Record<string, unknown>} entries */
export const pairs = (entries) => Object.entries(entries).filter(([, value]) => value !== undefined)
  .map(([key, value]) => `${key}=${value}`).sort();

/** @param {Override} override */
export const overrideText = ({ enabled, weight, metadata = {} }) =>
  [...pairs({ enabled, weight }), ...pairs(metadata)].join(' ');

/** @param {Service} service @returns {Promise<Row[]>} */
export async function readRows(service) {
  /** @type {{ claims?: Claim[] }} */
  const { claims = [] } = await call('Operator/ListClaims', { service });
  return claims.map(rowOf);
}

/** @param {Service} service @param {Row} shown @returns {Promise<Row>} */
async function readAgain(service, shown) {
  const current = (await readRows(service)).find((each) => each.key === shown.key);
  if (!current) throw new Error(t('The instance is no longer registered.'));
  return current;
}

/** @param {Override} current */
const conflict = (current) => new Error(
  t('Someone else has changed the override: {0}. Close the dialog and check it.', overrideText(current) || '-'));

/** @param {Row} row */
const isOnlyDisabled = ({ instance, override }) =>
  (instance.enabled ?? true) && override.weight === undefined && !override.metadata;

/**
 * Returns the decision to the application, unless that has disabled the instance or more is overridden.
 * @param {Service} service @param {Row} shown
 */
export async function enable(service, shown) {
  const current = await readAgain(service, shown);
  const instance = shown.instanceKey;
  if (current.drains.length) throw new Error(t('Drained: {0}', current.drains.join(', ')));
  if (current.isDrained && !shown.isDrained) throw conflict(current.override);
  if (isOnlyDisabled(shown) && isOnlyDisabled(current)) {
    await call('Operator/RemoveOverride', { service, instance });
    return;
  }
  const { drains } = shown.enabled && current.enabled
    ? shown.override
    : await call('Operator/SetOverride', { service, instance, enabled: true });
  // A drain that is held, or that keeps its instance listed, outlasts the override.
  if (drains) await call('Drains/Undrain', { selector: { instance: { service, key: instance } } });
}

/** @param {Service} service @param {Row} shown */
export async function removeOverride(service, shown) {
  const { override, isDrained } = await readAgain(service, shown);
  if (overrideText(override) !== overrideText(shown.override) || isDrained !== shown.isDrained) {
    throw conflict(override);
  }
  await call('Operator/RemoveOverride', { service, instance: shown.instanceKey });
}

/** Sends only the fields that are filled in. @param {Service} service @param {Row} shown @param {Fields} fields */
export async function change(service, shown, { weight, key, value }) {
  if (!key && (value || !weight)) throw new Error(t('Enter a weight, or a metadata key with its value.'));
  const { override } = await readAgain(service, shown);
  if ((weight && ![shown.override.weight, Number(weight)].includes(override.weight))
    || (key && ![shown.override.metadata?.[key], value].includes(override.metadata?.[key]))) {
    throw conflict(override);
  }
  const request = { service, instance: shown.instanceKey, weight: weight ? Number(weight) : undefined };
  await call('Operator/SetOverride', { ...request, addedMetadata: key ? { [key]: value } : undefined });
}
