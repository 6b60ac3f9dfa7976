// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The timeline of instance changes, configuration changes and operators' actions: of a namespace, or of one service.
import { call } from './api.js';
import { html, useState } from './preact.js';
import { address, Badge, Failure, mayEverywhere } from './parts.js';
import { silence, usePoll } from './poll.js';
import { by, configRow, joined, serviceRow } from './problem-groups.js';
import { Subject } from './problems.js';
import { configHref, href, namespace, serviceHref } from './route.js';
import { ANONYMOUS, detailText, reasonText, targetText } from './stored-text.js';
import { auditName, clock, count, duration, fromServer, number, t } from './text.js';

/**
 * @typedef {import('./problem-groups.js').Row} Row
 * @typedef {{service: import('./problem-groups.js').Service, sinceMs: string, added?: number, removed?: number,
 *   lost?: number, partial?: boolean}} Deployment
 * @typedef {{key: import('./problem-groups.js').ConfigKey, revision: string, author?: string, message?: string,
 *   gray?: string, removed?: boolean}} Version
 * @typedef {{caller: string, action: string, target?: string, detail?: string, outcome: string,
 *   codedOutcome?: Parameters<typeof fromServer>[1]}} Operation
 * @typedef {{key: import('./claims.js').InstanceKey, kind: string}} InstanceChange
 * @typedef {{atMs: string, deployment?: Deployment, config?: Version, action?: Operation, instance?: InstanceChange,
 *   rolledBack?: boolean, actionTitle?: string}} TimelineEvent
 * @typedef {import('./problem-groups.js').Service} Service
 */

const PAUSE_MS = 10000;
const FIRST_ROWS = 8;
const FIRST_ROWS_OF_SERVICE = 20;

/** @type {Record<string, string>} */
const instanceChanges = {
  KIND_UNHEALTHY: t('became unhealthy'),
  KIND_HEALTHY: t('became healthy'),
  KIND_OUT_OF_TRAFFIC: t('taken out of traffic'),
  KIND_BACK_IN_TRAFFIC: t('back in traffic'),
};

/** @type {(change: InstanceChange, service: Service) => Row} */
const instanceRow = ({ key, kind }, service) =>
  ({ name: address(key), link: serviceHref(service), detail: instanceChanges[kind] });

/** @type {(deployment: Deployment, atMs: string) => Row} */
function deploymentRow({ service, sinceMs, added, removed, lost, partial }, atMs) {
  const tookMs = number(atMs) - number(sinceMs);
  const atLeast = partial ? '≥ ' : '';
  return serviceRow(service, joined(
    added && t('{0} added', atLeast + count(added)),
    removed && t('{0} removed', atLeast + count(removed)),
    lost && t('{0} of them crashed or timed out', count(lost)),
    tookMs >= 1000 && t('within {0}', duration(tookMs)),
  ), serviceHref(service, { tab: 'changes' }));
}

/** @param {Version} version */
function effectOf({ revision, gray, removed }) {
  if (gray?.startsWith('rollout_')) return removed ? t('rollout ended') : t('rollout of revision {0}', revision);
  if (gray) return removed ? t('gray version {0} deleted', gray) : t('gray version {0} published', gray);
  return removed ? t('deleted') : t('revision {0} published', revision);
}

/** @type {(version: Version) => Row} */
const versionRow = (version) => ({
  ...configRow(version.key, joined(effectOf(version), by(version.author), reasonText(version))),
  link: configHref(version.key, { tab: 'history', revision: version.revision }),
});

/** @type {(operation: Operation, title?: string) => Row} */
const actionRow = ({ caller, action, target = '', detail, outcome, codedOutcome }, title) => ({
  name: auditName(action, title),
  link: href('audit', { search: `${action} ${target}` }),
  detail: joined(targetText({ action, target }), detailText({ action, detail }), !ANONYMOUS.includes(caller) && by(caller),
    outcome !== 'OK' && t('outcome: {0}', fromServer(auditName(outcome), codedOutcome))),
});

/** @param {TimelineEvent & {service?: Service}} event */
function Entry({ atMs, deployment, config, action, instance, rolledBack, actionTitle, service }) {
  const [kind, row] = (deployment && [t('Instances'), deploymentRow(deployment, atMs)])
    ?? (instance && service && [t('Instances'), instanceRow(instance, service)])
    ?? (config && rolledBack ? [t('Rolled back'), configRow(config.key, reasonText(config), 'history')] : undefined)
    ?? (config && [t('Configuration'), versionRow(config)])
    ?? (action && [t('Action'), actionRow(action, actionTitle)]) ?? [];
  const at = new Date(number(atMs));
  const weekday = at.getDate() === new Date().getDate() ? undefined : 'short';
  return row && html`<li class=${rolledBack && 'rolled-back'}>
    <time class="soft" datetime=${at.toISOString()} title=${clock(atMs)}>
      ${at.toLocaleTimeString(document.documentElement.lang, { weekday, hourCycle: 'h23' })}</time>
    <span><${Badge} kind=${rolledBack && 'bad'}>${kind}<//></span>
    <div class="subject"><${Subject} ...${row} /></div>
  </li>`;
}

/** @type {(props: {service?: Service}) => unknown} */
export function Timeline({ service }) {
  const request = () => (service ? { service } : { namespace: namespace() });
  const { data, error } = usePoll(() => call('Overview/GetTimeline', request()), PAUSE_MS);
  const [isOpen, setOpen] = useState(false);
  /** @type {TimelineEvent[]} */
  const events = data?.events ?? [];
  const firstRows = service ? FIRST_ROWS_OF_SERVICE : FIRST_ROWS;
  const shown = isOpen ? events : events.slice(0, firstRows);
  const unreadable = data?.auditUnreadable && { message: t('Actions may be missing: an audit log cannot be read.') };
  return html`<section class="card overview" aria-labelledby="timeline">
    <div class="head"><h2 id="timeline">${t('Timeline')}</h2>
      <span class="soft">${joined(t('Last 24 hours, at most 50 of each kind'),
    !mayEverywhere('operate') && t('without actions of operators'))}</span></div>
    <${Failure} error=${error ?? silence(data) ?? unreadable} />
    ${data?.allConfigs && html`<p class="warn">
      ${t('The configurations of this service are not all known, so the timeline includes all those of its namespace.')}</p>`}
    ${data && !events.length && html`<p class="soft">${t('No changes are known.')}</p>`}
    <ol class="timeline">${shown.map((event) => html`<${Entry} key=${JSON.stringify(event)} ...${event}
      service=${service} />`)}</ol>
    ${events.length > firstRows && html`<button type="button" aria-expanded=${isOpen}
      onClick=${() => setOpen(!isOpen)}>${isOpen ? t('Show fewer') : t('Show more')}</button>`}
  </section>`;
}
