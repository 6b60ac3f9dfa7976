// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The audit log and the history store fixed English forms. This shows them in the user's language.
import { configHref } from './route.js';
import { auditName, fromServer, t } from './text.js';

/** @typedef {{action: string, target?: string, detail?: string}} Operation */

/** The stored names of a request without a user: with authentication off, and without valid credentials. */
export const ANONYMOUS = ['anybody', 'nobody'];

/** Only reserved names are translated: a user may be called "login". */
const RESERVED = ['the server', 'the cluster', 'the users file'];

/** @param {string} [name] */
export function userName(name = '') {
  if (ANONYMOUS.includes(name)) return t('anonymous');
  return RESERVED.includes(name) ? auditName(name) : name;
}

/** @type {Record<string, (value: string) => string>} */
const selectors = {
  ip: (value) => t('ip {0}', value),
  zone: (value) => t('zone {0}', value),
  app: (value) => t('app {0}', value),
};

/** The forms are those of AuditTargets.java. @param {Operation} operation */
export function targetText({ action, target = '' }) {
  const [, by, value, namespace] = /^(ip|zone|app) (.+?)(?: in namespace (\S+))?$/.exec(target) ?? [];
  if (by && ['Drain', 'Undrain'].includes(action) && !/ in (all )?namespace/.test(value)) {
    return namespace ? t('{0} in namespace {1}', selectors[by](value), namespace) : selectors[by](value);
  }
  const [, instance, service] = /^instance (\S+) of (\S+)$/.exec(target) ?? [];
  if (instance) return t('instance {0} of {1}', instance, service);
  const [, many, within] = /^(\d+) configurations in (\S+)$/.exec(target) ?? [];
  if (many) return t('{0} {0|configuration|configurations} in {1}', many, within);
  return RESERVED.includes(target) ? auditName(target) : target;
}

/** @param {Operation} operation */
export const detailText = ({ detail = '' }) => detail.replace(/^revision (\d+)/, (all, n) => t('revision {0}', n));

/** The link to the diff, if the operation made a revision of one configuration. @param {Operation} operation */
export function diffHref({ action, target = '', detail = '' }) {
  const [, namespace, group, dataId] = /^([^/ ]+)\/([^/]+)\/(\S+)/.exec(target) ?? [];
  const [, revision] = /^revision (\d+)/.exec(detail) ?? [];
  const isVersion = dataId && revision && action !== 'Config.SetQuota';
  return isVersion && configHref({ namespace, group, dataId }, { tab: 'history', revision });
}

/** The messages that a rollout writes into the history, with their codes in RolloutText.java. @type {[RegExp, string][]} */
const ROLLOUT_MESSAGES = [
  [/^rolled back at (\d+) %: clients failed$/, 'ROLLED_BACK'],
  [/^rolled back at (\d+) %: a client rejected the content$/, 'ROLLED_BACK_REJECTED'],
  [/^rolled back at (\d+) %: a client crashed, exited or lost its connection$/, 'ROLLED_BACK_GONE'],
  [/^rolled back at (\d+) %: a client was not healthy$/, 'ROLLED_BACK_UNHEALTHY'],
  [/^rolled back at (\d+) %: the query returned a result$/, 'ROLLED_BACK_BY_QUERY'],
  [/^rolled back at (\d+) %: the step did not pass before its deadline$/, 'ROLLED_BACK_AT_DEADLINE'],
  [/^finished: all steps passed$/, 'ALL_STEPS_PASSED'],
  [/^paused by an operator$/, 'PAUSED_BY_OPERATOR'],
  [/^finished by an operator$/, 'FINISHED_BY_OPERATOR'],
  [/^stopped by an operator$/, 'STOPPED_BY_OPERATOR'],
];

/** The reason of a version. What a user has typed stays as it is. @param {{message?: string}} version */
export function reasonText({ message = '' }) {
  const [form, code] = ROLLOUT_MESSAGES.find(([each]) => each.test(message)) ?? [];
  return fromServer(message, { code, arguments: form?.exec(message)?.slice(1).map((text) => ({ text })) });
}
