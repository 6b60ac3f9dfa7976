// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The listeners and the state of each configuration in a list.
import { html } from './preact.js';
import { useCall } from './api.js';
import { Badge } from './parts.js';
import { silence } from './poll.js';
import { configHref } from './route.js';
import { count, t } from './text.js';

/** @import { ConfigKey } from './config-versions.js' */
/**
 * A ConfigListenerCounts of the API.
 * @typedef {{ key: ConfigKey, behind?: number, delivered?: number, applied?: number, rejected?: number,
 *   needsRestart?: number, rollingOut?: boolean, rolloutPaused?: boolean }} Counts
 * @typedef {{ counts?: Counts, isIncomplete: boolean }} Row
 */

/** @param {Counts} counts */
const totalOf = ({ behind = 0, delivered = 0, applied = 0, rejected = 0, needsRestart = 0 }) =>
  behind + delivered + applied + rejected + needsRestart;

/** The state that needs attention first. @param {Row} row */
function stateOf({ counts, isIncomplete }) {
  if (!counts) return '';
  if (counts.rejected) return html`<${Badge} kind="bad">${t('rejected by {0}', count(counts.rejected))}<//>`;
  if (counts.rolloutPaused) return html`<${Badge} kind="paused">${t('rollout paused')}<//>`;
  if (counts.rollingOut) return html`<${Badge} kind="warn">${t('rolling out')}<//>`;
  if (counts.needsRestart) return html`<${Badge} kind="warn">${t('may need a restart')}<//>`;
  if (counts.behind) return html`<${Badge} kind="warn">${t('behind')}<//>`;
  if (!totalOf(counts)) return html`<span class="soft">${isIncomplete ? t('unknown') : t('no listeners')}</span>`;
  return html`<${Badge} kind="good">${counts.delivered ? t('delivered') : t('applied')}<//>`;
}

/** @type {import('./table.js').Column<Row>[]} */
export const stateColumns = [
  [t('Listeners'), ({ counts }) => (counts ? count(totalOf(counts)) : ''), 'number', ({ counts }) => (counts ? totalOf(counts) : -1)],
  [t('State'), stateOf],
];

/**
 * Counts the listeners of a whole page with one call.
 * @param {ConfigKey[]} keys
 * @returns {{ fieldsOf: (key: ConfigKey) => Row, gap?: string }} gap says why listeners may be missing
 */
export function useStates(keys) {
  const { data, error } = useCall('Config/CountListeners', keys.length ? { keys } : null, 'tick');
  /** @type {Counts[]} */
  const all = error ? [] : data?.configs ?? [];
  const counts = new Map(all.map((each) => [configHref(each.key), each]));
  const gap = error?.message ?? silence(data)?.message
    ?? (data?.awaitsReconnects && t('A server is starting, stopping or behind, so listeners may be missing.'));
  return { fieldsOf: (key) => ({ counts: counts.get(configHref(key)), isIncomplete: Boolean(gap) }), gap };
}
