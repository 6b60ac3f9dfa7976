// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What an operator can do with selected instances.
import { html } from './preact.js';
import { call, lostWarning } from './api.js';
import { change, enable, overrideText, removeOverride } from './claims.js';
import { pollingWait } from './drain-polls.js';
import { drainedText, trafficWarning } from './drain-result.js';
import { t } from './text.js';

/**
 * @typedef {import('./claims.js').Row} Row
 * @typedef {import('./claims.js').Service} Service
 * @typedef {import('./claims.js').Fields} Fields
 * @typedef {{ isDone: boolean, notes: string[], staysInTraffic: boolean, wait?: import('./drain-polls.js').PollingWait }} Result
 * @typedef {object} InstanceAction
 * @property {string} title
 * @property {string} effect
 * @property {(row: Row) => boolean} appliesTo
 * @property {(service: Service, row: Row, fields: Fields, minHealthy: number) => Promise<Result | void>} run
 * @property {(row: Row, fields: Fields) => boolean} [stopsTraffic] whether the instance gets no calls afterwards
 * @property {(onInput: (event: { target: HTMLInputElement }) => void, sent: Fields) => unknown} [fields]
 *   `sent` fills the form again when a closed dialog returns
 * @property {string} [again] the button after a partial failure
 * @property {(results: Partial<Result>[]) => string} [success] without it, the dialog closes
 */

/** @type {InstanceAction['run']} */
async function drain(service, row, { hold, reason }, minHealthy) {
  const request = { service, instance: row.instanceKey, minHealthy, hold: Boolean(hold), reason: reason.trim(), callerAwaitsPolls: true };
  const { propagation, ignoringEmptyList, migrating, expiryMs, stillInTraffic } = await call('Operator/Drain', request);
  const wait = pollingWait(propagation, { instance: { service, key: row.instanceKey } });
  const notes = [
    ...stillInTraffic?.map(trafficWarning) ?? [],
    !propagation.complete && !wait && t('Not complete yet. Subscribers without the new list: {0}.', propagation.behind ?? 0),
    !wait && propagation.problem,
    lostWarning(propagation),
    ignoringEmptyList && t('may ignore the empty list and keep calling: {0}', ignoringEmptyList.join(', ')),
    expiryMs && t('The drain expires when the instance has been gone for {0} s.', expiryMs / 1000),
    migrating
      && t('A migration is running. Before you stop an instance, make sure that it is disabled in the source too.'),
  ];
  return { isDone: Boolean(propagation.complete), notes: notes.filter(Boolean), staysInTraffic: Boolean(stillInTraffic), wait };
}

/** @type {InstanceAction[]} */
export const actions = [
  {
    title: t('Drain'),
    effect: t('Takes the instances out of traffic, and waits until every subscriber has the new list. To bring them back, choose Enable.'),
    appliesTo: () => true,
    run: drain,
    stopsTraffic: () => true,
    fields: (onInput, { hold, reason }) => html`
      <label class="wide">${t('Reason')}<input name="reason" maxlength="256" defaultValue=${reason} /></label>
      <label class="inline"><input name="hold" type="checkbox" defaultChecked=${Boolean(hold)} />
        ${t('Hold: keep the drain until you end it. Otherwise it expires after the instance is gone.')}</label>`,
    again: t('Wait again'),
    success: (results) => drainedText(results.some((each) => each.staysInTraffic)),
  },
  {
    title: t('Disable'),
    effect: t('Consumers stop calling these instances at once.'),
    appliesTo: (row) => row.enabled,
    run: async (service, row) => {
      await call('Operator/SetOverride', { service, instance: row.instanceKey, enabled: false });
    },
    stopsTraffic: () => true,
  },
  {
    title: t('Enable'),
    effect: t('Consumers get these instances again.'),
    appliesTo: (row) => (!row.enabled || row.isDrained) && !row.drains.length,
    run: enable,
  },
  {
    title: t('Change'),
    effect: t('These values take precedence over those that the application registers.'),
    appliesTo: () => true,
    run: change,
    stopsTraffic: (row, { weight }) => Number.parseFloat(weight) === 0,
    fields: (onInput) => html`
      <label>${t('Weight')}
        <input name="weight" type="number" min="0" max="10000" step="any" placeholder=${t('unchanged')}
          onInput=${onInput} /></label>
      <label>${t('Metadata key')}<input name="key" data-fields="added_metadata removed_metadata" /></label>
      <label>${t('Value')}<input name="value" /></label>
      <label class="inline"><input name="removes" type="checkbox" />${t('Remove this key from the override')}</label>`,
  },
  {
    title: t('Remove override'),
    effect: t('The registered values apply again. Drains stay.'),
    appliesTo: (row) => overrideText(row.overridden) !== '',
    run: removeOverride,
    stopsTraffic: ({ instance }) => instance.enabled === false || instance.weight === 0,
  },
  {
    title: t('Deregister'),
    effect: t('Removes these instances. An application that still runs can register them again within seconds; to keep it out of traffic, choose Drain.'),
    appliesTo: (row) => row.instance.ephemeral === false || row.sinceHeartbeatMs !== undefined
      || (row.states ?? []).some((state) => state.kind === 'KIND_DISCONNECTED'),
    run: async (service, { instanceKey, instance }) => {
      await call('Registry/DeregisterInstance', { service, instance: instanceKey, ephemeral: instance.ephemeral });
    },
    stopsTraffic: () => true,
  },
];

/** @param {InstanceAction} action @param {Row[]} rows */
export const targetsOf = (action, rows) => rows.filter((row) => row.newest && action.appliesTo(row));
