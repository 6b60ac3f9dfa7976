// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The overview's timeline of deployments, configuration changes and operators' actions.
import { call } from './api.js';
import { html, useState } from './preact.js';
import { Badge, Failure, mayEverywhere } from './parts.js';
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
 * @typedef {{atMs: string, deployment?: Deployment, config?: Version, action?: Operation}} TimelineEvent
 */

const PAUSE_MS = 10000;
const FIRST_ROWS = 8;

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

/** @type {(operation: Operation) => Row} */
const actionRow = ({ caller, action, target = '', detail, outcome, codedOutcome }) => ({
  name: auditName(action),
  link: href('audit', { search: `${action} ${target}` }),
  detail: joined(targetText({ action, target }), detailText({ action, detail }), !ANONYMOUS.includes(caller) && by(caller),
    outcome !== 'OK' && t('outcome: {0}', fromServer(auditName(outcome), codedOutcome))),
});

/** @param {TimelineEvent} event */
function Entry({ atMs, deployment, config, action }) {
  const [kind, row] = (deployment && [t('Instances'), deploymentRow(deployment, atMs)])
    ?? (config && [t('Configuration'), versionRow(config)])
    ?? (action && [t('Action'), actionRow(action)]) ?? [];
  const at = new Date(number(atMs));
  const weekday = at.getDate() === new Date().getDate() ? undefined : 'short';
  return row && html`<li>
    <time class="soft" datetime=${at.toISOString()} title=${clock(atMs)}>
      ${at.toLocaleTimeString(document.documentElement.lang, { weekday, hourCycle: 'h23' })}</time>
    <span><${Badge}>${kind}<//></span>
    <div class="subject"><${Subject} ...${row} /></div>
  </li>`;
}

/** @returns {unknown} */
export function Timeline() {
  const { data, error } = usePoll(() => call('Overview/GetTimeline', { namespace: namespace() }), PAUSE_MS);
  const [isOpen, setOpen] = useState(false);
  /** @type {TimelineEvent[]} */
  const events = data?.events ?? [];
  const shown = isOpen ? events : events.slice(0, FIRST_ROWS);
  const unreadable = data?.auditUnreadable && { message: t('Actions may be missing: an audit log cannot be read.') };
  return html`<section class="card overview" aria-labelledby="timeline">
    <div class="head"><h2 id="timeline">${t('Timeline')}</h2>
      <span class="soft">${joined(t('Last 24 hours, at most 50 of each kind'),
    !mayEverywhere('operate') && t('without actions of operators'))}</span></div>
    <${Failure} error=${error ?? silence(data) ?? unreadable} />
    ${data && !events.length && html`<p class="soft">${t('No changes are known.')}</p>`}
    <ol class="timeline">${shown.map((event) => html`<${Entry} key=${JSON.stringify(event)} ...${event} />`)}</ol>
    ${events.length > FIRST_ROWS && html`<button type="button" aria-expanded=${isOpen}
      onClick=${() => setOpen(!isOpen)}>${isOpen ? t('Show fewer') : t('Show more')}</button>`}
  </section>`;
}
