// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What became of the last change of a configuration.
import { html, useState } from './preact.js';
import { call, lookUp, useCall } from './api.js';
import { mayWrite } from './config-parts.js';
import { ReplaceDialog } from './config-review.js';
import { isInherited } from './config-versions.js';
import { namesText } from './listener-name.js';
import { silence, usePoll } from './poll.js';
import { count, revisionText, t } from './text.js';

/** @import { ConfigState, Version } from './config-versions.js' */
/** @import { Name } from './listener-name.js' */
/**
 * A ConfigDelivery of the API.
 * @typedef {{ revision?: string, applied?: number, needsRestart?: number, delivered?: number, pending?: number,
 *   rejected?: number, otherVersion?: number, silentMembers?: string[], awaitsReconnects?: boolean,
 *   rejections?: { namespace: string, reason: string, listeners: number, names?: Name[] }[],
 *   restartNames?: Name[], overriddenProperties?: { property: string, source: string, listeners: number }[] }} Summary
 */

const PAUSE_MS = 1500;

/** The sentences about the listeners that have not rejected it. @param {Summary} summary */
const sentencesOf = (summary) => [
  summary.applied && t('Applied: {0}.', count(summary.applied)),
  summary.needsRestart && t('May need a restart: {0}.',
    summary.restartNames ? namesText(summary.restartNames, summary.needsRestart) : count(summary.needsRestart)),
  ...(summary.overriddenProperties ?? []).map(({ property = '', source = '', listeners }) =>
    t('In {0} {0|listener|listeners}, {1} is overridden by {2}.', count(listeners), property, source)),
  summary.delivered && t('Received, but cannot report whether they applied it: {0}.', count(summary.delivered)),
  summary.pending && t('Pending: {0}.', count(summary.pending)),
  summary.otherVersion && t('Other listeners, on another version: {0}.', count(summary.otherVersion)),
  silence(summary)?.message,
  summary.awaitsReconnects && t('A server is starting, stopping or behind, so listeners may be missing.'),
].filter(Boolean).join(' ');

/**
 * The outcome of one version. That nothing listens is worth a line only for a new one. The children are the remedy.
 * @param {{ config: ConfigState, version: Version, isNew: boolean, children?: unknown }} props
 */
function Outcome({ config: { key }, version, isNew, children }) {
  const { data, error } = usePoll(() => call('Config/GetDelivery', { key, gray: version.gray }), PAUSE_MS);
  const revision = revisionText(version.revision);
  const name = version.gray ? t('Gray version {0}', version.gray) : t('Revision {0}', revision);
  // A member that lags behind, or is ahead, counts another version.
  /** @type {Summary | undefined} */
  const summary = isInherited(key, version) || data?.revision === version.revision ? data : undefined;
  if (error) return html`<p class="warn">${t('{0}: the state of its listeners is unknown.', name)}</p>`;
  if (!summary) return null;
  const { applied = 0, needsRestart = 0, delivered = 0, pending = 0, rejected = 0, rejections = [] } = summary;
  const total = applied + needsRestart + delivered + pending + rejected;
  if (rejected) {
    return html`<div class="notice error" role="alert"><div>
        <strong>${t('{0}: {1} of {2} {2|listener|listeners} rejected it.', name, count(rejected), count(total))}</strong>
        ${' '}${sentencesOf(summary)}
        <ul>${rejections.map(({ namespace, reason, listeners, names }) => html`<li>${namespace === key.namespace
          ? t('{0} rejected: {1}', count(listeners), reason)
          : t('{0} rejected in {1}: {2}', count(listeners), namespace, reason)}
          ${names && html`<div>${namesText(names, listeners)}</div>`}</li>`)}</ul></div>
      ${children}</div>`;
  }
  if (!total && !isNew) return null;
  const isOpen = pending || needsRestart || summary.overriddenProperties || summary.silentMembers || summary.awaitsReconnects;
  return html`<p class=${isOpen ? 'warn' : 'soft'}>${total
    ? t('{0} has {1} {1|listener|listeners}.', name, count(total)) : t('{0} has no listeners.', name)}
    ${' '}${sentencesOf(summary)}</p>`;
}

/** @param {{ config: ConfigState, onChosen: (version: Version) => void }} props */
function RestorePrevious({ config: { key, stable }, onChosen }) {
  const { data } = useCall('Config/History', { key, findPrevious: true }, 'tick', lookUp);
  /** @type {Version[]} */
  const versions = data?.versions?.filter((/** @type {Version} */ each) => !each.gray) ?? [];
  // A member that lags behind responds about an earlier change.
  const previous = versions[0]?.revision === stable.revision
    && versions.find((each) => each.revision === data.previousRevision);
  return previous && html`<button type="button" onClick=${() => onChosen(previous)}>
    ${t('Restore the previous content')}</button>`;
}

/** @param {{ config: ConfigState }} props */
export function Delivery({ config }) {
  const { key, stable, versions, grays } = config;
  const [firstSeen] = useState([stable, ...grays].map((each) => each.revision));
  // The dialog outlives the notice, which ends when the rejecting listeners leave.
  const [restored, setRestored] = useState(null);
  if (!mayWrite(key)) return null;
  const shown = [stable, ...grays.filter((each) => each.revision === versions[0]?.revision)];
  /** @param {object} request @param {{ revision: string }} version @param {boolean} force */
  const restore = (request, { revision }, force) => call('Config/Rollback', { ...request, toRevision: revision, strict: !force });
  return html`<div class="config-delivery" aria-live="polite">
    ${shown.filter((each) => each.revision !== '0').map((each) => html`<${Outcome} key=${each.revision}
        config=${config} version=${each} isNew=${!firstSeen.includes(each.revision)}>
      ${each === stable && !isInherited(key, stable)
        && html`<${RestorePrevious} config=${config} onChosen=${setRestored} />`}<//>`)}</div>
    ${restored && html`<${ReplaceDialog} config=${config} version=${restored} run=${restore} button=${t('Restore')}
      title=${t('Restore revision {0}', revisionText(restored.revision))} onClose=${() => setRestored(null)} />`}`;
}
