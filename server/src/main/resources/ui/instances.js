// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The instances of a service: one line each, the unhealthy ones first.
import { html, useState } from './preact.js';
import { overrideText, pairs } from './claims.js';
import { actions, targetsOf } from './instance-actions.js';
import { InstanceDialog } from './instance-dialog.js';
import { clientLink, Explanation } from './instance-explanation.js';
import { useInstancePage } from './instance-page.js';
import { kindOf, stateDetail } from './instance-state.js';
import { address, Badge, Failure, Table } from './parts.js';
import { href } from './route.js';
import { t } from './text.js';

/**
 * @typedef {import('./claims.js').Row} Row
 * @typedef {import('./table.js').Column<Row>} Column
 * @typedef {{ key: object, action: import('./instance-actions.js').InstanceAction, selected: Row[] }} OpenDialog
 */

/** @type {Record<string, string>} */
const causes = {
  HEALTH_HEARTBEATS_MISSING: t('heartbeats are missing'),
  HEALTH_CHECK_FAILS: t('its health check fails'),
  HEALTH_REGISTERED_UNHEALTHY: t('registered as unhealthy'),
};

/**
 * Healthy instances come without states. So do all for users who may only read.
 * @param {Row} row @returns {import('./claims.js').State[]}
 */
function statesFromFlags(row) {
  const health = row.healthy ? 'KIND_HEALTHY' : 'KIND_UNHEALTHY';
  const out = row.isDrained ? 'KIND_DRAINED' : 'KIND_DISABLED';
  return [
    // Users who may only read do not get the registration, and so no cause.
    { kind: health, cause: row.clientId && causes[row.health] },
    ...(!row.enabled || row.isDrained ? [{ kind: out }] : []),
    ...(row.held ? [{ kind: 'KIND_DISCONNECTED', cause: t('client lost, eviction suspended') }] : []),
    ...(row.slowStartPercent ? [{ kind: 'KIND_SLOW_START', cause: t('starting: {0} %', row.slowStartPercent) }] : []),
  ];
}

/** @param {import('./claims.js').State} each */
function badge(each) {
  const [name, colour] = kindOf(each);
  const detail = stateDetail(each);
  const isLink = each.kind === 'KIND_DRAINED' && detail;
  return html`<${Badge} kind=${colour}>${name.toLowerCase()}<//>${' '}
    ${isLink ? html`<a href=${href('deployments')}>${detail}</a>` : html`<span>${detail}</span>`}${' '}`;
}

/** @param {Row} row */
function state(row) {
  const notes = [
    !row.newest && t('hidden by a newer registration'),
    row.enabled && overrideText(row.overridden) && t('overridden'),
    row.instance.ephemeral === false && t('persistent'),
  ];
  return html`<span class=${row.healthy ? 'health' : 'health failing'}>
    ${(row.states ?? statesFromFlags(row)).map(badge)}
    <span class="soft">${notes.filter(Boolean).join('; ')}</span></span>`;
}

/** Only operators get the zone from the server, which also knows the zones of networks. @param {Row} row */
const zoneOf = (row) => row.zone ?? row.metadata.zone ?? '';

/** The cell may be truncated, so settings for the server come last. @param {string} pair */
const rank = (pair) => Number(/^(preserved|roster)\./.test(pair));

/** @param {Row} row */
const metadata = (row) => pairs({ ...row.metadata, zone: undefined }).sort((a, b) => rank(a) - rank(b)).join(' ');

/** @type {Column} */
const zoneColumn = [t('Zone'), zoneOf, 'zone'];

/** @param {Row[]} rows @returns {Column[]} */
const columnsFor = (rows) => [
  [t('Address'), (row) => html`<strong class="mono">${address(row.instance)}</strong>`],
  [t('State'), state],
  ...(rows.some(zoneOf) ? [zoneColumn] : []),
  [t('Cluster'), (row) => row.instance.cluster],
  [t('Weight'), (row) => row.weight, 'number'],
  [t('Metadata'), (row) => metadata(row) && html`<span class="soft mono">${metadata(row)}</span>`, 'metadata'],
];

/** @param {{ service: import('./claims.js').Service }} props */
export function Instances({ service }) {
  const { isLoaded, error, reload, rows, serving, table } = useInstancePage(service);
  const [explained, explain] = useState(null);
  /** @type {[OpenDialog[], (next: (open: OpenDialog[]) => OpenDialog[]) => void]} */
  const [dialogs, setDialogs] = useState([]);
  /** @param {OpenDialog} dialog */
  const close = (dialog) => {
    setDialogs((open) => open.filter((each) => each !== dialog));
    reload();
  };
  const hint = rows.length > 0 && html`<span class="soft">${t('Select instances to drain or change them.')}</span>`;
  const difference = html`<span class="soft">
    ${t('Unlike Disable, Drain waits until subscribers have the new list.')}</span>`;
  // A button stays when its action no longer applies, so that it keeps the focus.
  /** @param {Row[]} selected */
  const toolbar = (selected) => (!selected.length ? hint : [...actions.map((action) => {
    const applies = targetsOf(action, selected).length > 0;
    const ask = () => applies && setDialogs((open) => [...open, { key: {}, action, selected }]);
    return html`<button type="button" aria-disabled=${!applies} onClick=${ask}>${action.title}</button>`;
  }), difference]);
  /** @type {Column} */
  const why = ['', (row) => (row.newest
    ? html`<button type="button" class="explain" aria-label=${t('{0}: {1}', t('Explain'), address(row.instance))}
      onClick=${() => explain(row)}>${t('Explain')}</button>`
    : clientLink(row.clientId ?? '')), 'actions'];
  return html`<section class="card instances"><${Failure} error=${error} />
    ${isLoaded && html`<${Table} caption=${t('Instances')} ...${table} empty=${t('No instance is registered.')}
      columns=${[...columnsFor(rows), why]} selection=${toolbar} />`}
    ${explained && html`<${Explanation} service=${service} row=${explained} onClose=${() => explain(null)} />`}
    ${dialogs.map((dialog) => html`
      <${InstanceDialog} ...${dialog} service=${service} serving=${serving} onClose=${() => close(dialog)} />`)}
  </section>`;
}

/** For users who may only read the service. @param {{ service: import('./claims.js').Service }} props */
export function ReadOnlyInstances({ service }) {
  const { isLoaded, error, rows, table } = useInstancePage(service);
  return html`<section class="card"><${Failure} error=${error} />
    ${isLoaded && html`<${Table} caption=${t('Instances')} ...${table} empty=${t('No instance is registered.')}
      columns=${columnsFor(rows)} />`}</section>`;
}
