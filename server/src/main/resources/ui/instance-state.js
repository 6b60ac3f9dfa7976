// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The states of an instance in words, such as "Unhealthy since 08:10: GET /health returned 503".
import { fromServer, language, number, t } from './text.js';

/** @typedef {import('./claims.js').State} State */

/** The name and the colour of each state. @type {Record<string, [string, string]>} */
const kinds = {
  KIND_HEALTHY: [t('Healthy'), 'good'],
  KIND_NOT_REGISTERED: [t('Not registered'), 'bad'],
  KIND_UNKNOWN: [t('State unknown'), 'bad'],
  KIND_UNHEALTHY: [t('Unhealthy'), 'bad'],
  KIND_DRAINED: [t('Drained'), 'paused'],
  KIND_DISABLED: [t('Disabled'), 'paused'],
  KIND_DISCONNECTED: [t('Disconnected'), 'warn'],
  KIND_ZERO_WEIGHT: [t('Weight 0'), 'warn'],
  KIND_SLOW_START: [t('In slow start'), ''],
};

/** @param {State} state */
export const kindOf = ({ kind = '' }) => kinds[kind] ?? [t('Unknown state'), 'warn'];

/**
 * A time in the reader's zone, with the date if it is not today.
 * @param {Date} date @param {'short' | 'medium'} timeStyle
 */
function localTime(date, timeStyle) {
  const dateStyle = date.toDateString() === new Date().toDateString() ? undefined : 'medium';
  return date.toLocaleString(language, { dateStyle, timeStyle, hourCycle: 'h23' });
}

/** A sentence of the server, with its times in the reader's zone. @param {string} sentence */
export const withLocalTimes = (sentence) => sentence.replace(/\d{4}-\d\d-\d\dT[\d:.]{8,18}Z/g,
  (utc) => (Number.isNaN(Date.parse(utc)) ? utc : localTime(new Date(utc), 'medium')));

/** @param {State} state */
const since = (state) => localTime(new Date(number(state.sinceMs)), 'short');

/** @param {State} state */
const cause = (state) => fromServer(state.cause, state.codedCause);

/** What follows the badge of a state. @param {State} state */
export const stateDetail = (state) => (state.sinceMs ? t('since {0}: {1}', since(state), cause(state)) : cause(state));

/** @param {State} state */
export const stateSentence = (state) => (state.sinceMs
  ? t('{0} since {1}: {2}', kindOf(state)[0], since(state), cause(state))
  : t('{0}: {1}', kindOf(state)[0], cause(state)));
