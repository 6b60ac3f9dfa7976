// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Finds out what a copy or a deletion of a configuration would do, and returns the call that does exactly that.
import { call } from './api.js';
import { mayWrite } from './config-parts.js';
import { chosenType } from './config-versions.js';
import { warningsOf } from './config-warnings.js';
import { t } from './text.js';

/**
 * @typedef {import('./config-parts.js').ConfigKey} ConfigKey
 * @typedef {import('./config-parts.js').Configuration} Configuration
 * @typedef {{listeners?: import('./config-listeners.js').Listener[], problem?: string,
 *   inheritingNamespaces?: string[]}} Audience
 *
 * @typedef {object} Plan
 * @property {ConfigKey} key what changes
 * @property {string} [effect]
 * @property {boolean} [endsRollout]
 * @property {(string | false | undefined)[]} [warnings]
 * @property {{before: string, after: string}} [contents]
 * @property {import('./drafts.js').Draft} [draft] the copy as a draft of the target; absent if the user cannot edit that
 * @property {object} [check] the server's check of the content
 * @property {{warnings?: string[]}} [writeWarnings] the server's warnings about the write
 * @property {Audience} [audience] absent if the user may not list listeners
 * @property {import('./config-parts.js').Rejection} [error] why it cannot be done
 * @property {() => Promise<boolean>} [isCurrent] whether both sides of a comparison are still the same
 * @property {(message: string) => Promise<unknown>} [run] absent if nothing can or must be done
 */

/** @type {(code: string) => (error: {code: string}) => Promise<never> | undefined} */
const ignoring = (code) => (error) => (error.code === code ? undefined : Promise.reject(error));

/** @type {(key: ConfigKey) => Promise<Configuration | undefined>} */
const stableOf = (key) => call('Config/Get', { key, stable: true }).catch(ignoring('not_found'));

/** @type {(key: ConfigKey) => Promise<Audience | undefined>} */
const audienceOf = async (key) => (mayWrite(key) ? call('Config/ListListeners', { key }) : undefined);

/** @param {Configuration} [config] */
const isSealed = (config) => config?.content?.includes('roster-sealed.v1.');

const changedMeanwhile = () => new Error(t('Skipped, because it has changed since the preview.'));

/** @param {{code: string}} error */
const onRejected = (error) => Promise.reject(error.code === 'aborted' ? changedMeanwhile() : error);

/**
 * The versions that only some clients get. The history shows a rollout also to users who may not operate it.
 * @param {ConfigKey} key
 */
async function releasesOf(key) {
  /** @type {{grays?: {gray: string, revision: string, rule: {priority?: number}}[], overriddenNamespace?: string,
    versions?: {revision: string}[], inherited?: {revision: string}}} */
  const { grays = [], overriddenNamespace, versions, inherited } = await call('Config/History', { key });
  const rollouts = grays.filter(({ gray, rule }) => gray.startsWith('rollout_') && rule.priority === -1).length;
  const revisions = grays.map((each) => each.revision).join();
  const newest = `${versions?.[0]?.revision} ${inherited?.revision}`;
  return { hasRollout: rollouts > 0, hasGray: grays.length > rollouts, revisions, newest, overriddenNamespace };
}

/**
 * @param {Configuration} config as the list has shown it
 * @returns {Promise<Plan>}
 */
export async function planDeletion({ key, revision }) {
  if (!mayWrite(key)) throw new Error(t('You may only read this configuration.'));
  const [releases, audience, [writeWarnings]] = await Promise.all(
    [releasesOf(key), audienceOf(key), warningsOf([{ key }])]);
  return {
    key,
    audience,
    writeWarnings,
    endsRollout: releases.hasRollout,
    warnings: [releases.hasRollout && t('The running rollout ends.'), releases.hasGray && t('Its gray versions end.'),
      releases.overriddenNamespace && t('Listeners switch to the content of {0}.', releases.overriddenNamespace)],
    async run(message) {
      if ((await releasesOf(key)).revisions !== releases.revisions) throw changedMeanwhile();
      await call('Config/Delete', { key, message, expectedRevision: revision }).catch(onRejected);
    },
  };
}

/** @type {(source: Configuration, key: ConfigKey, target?: Configuration) => object} */
function publication({ content, type, encryptedDataKey, app, tags, description }, key, target) {
  const isNew = !target || target.inheritedFrom;
  return {
    key,
    content,
    encryptedDataKey,
    // Text is the default, and naming it would turn the check by name off.
    type: type === 'text' ? undefined : type,
    ...(isNew && { app, tags, description }),
    // A strict check takes other ciphertext with the same data key for a manual edit.
    strict: !encryptedDataKey,
    expectedRevision: isNew ? 0 : target.revision,
  };
}

/** @type {(source: Configuration, target?: Configuration) => (string | false | undefined)[]} */
const copyWarnings = (source, target) => [
  source.inheritedFrom && t('The source is inherited from {0}.', source.inheritedFrom),
  target?.inheritedFrom && t('The target inherits it from {0}. After a copy, it has its own version.', target.inheritedFrom),
  target && ![target.type, 'text'].includes(source.type) && t('The type becomes {0}.', source.type),
  target && (source.encryptedDataKey || target.encryptedDataKey) && t('Encrypted content cannot be compared.'),
  source.encryptedDataKey && t('The data key is copied too. Clients of the target must be able to decrypt it.'),
  isSealed(source) && t('Sealed values are bound to their namespace. Seal them again and edit the target.'),
  isSealed(target) && !isSealed(source) && t('A copy removes the sealed values of the target.'),
];

/** @type {(source: Configuration, key: ConfigKey, target?: Configuration) => import('./drafts.js').Draft} */
const draftOf = (source, key, target) => ({
  base: {
    key: { ...key, namespace: target?.inheritedFrom ?? key.namespace },
    revision: target?.revision ?? '0',
    content: target?.content ?? '',
    type: target?.type,
  },
  content: source.content ?? '',
  type: chosenType(target ?? source),
});

/**
 * @param {ConfigKey} from
 * @param {string} namespace the target
 * @returns {Promise<Plan>}
 */
export async function planCopy(from, namespace) {
  const key = { ...from, namespace };
  const [ofSource, releases] = await Promise.all([releasesOf(from), releasesOf(key)]);
  const [source, target] = await Promise.all([stableOf(from), stableOf(key)]);
  const isCurrent = async () => (await releasesOf(from)).newest === ofSource.newest && (await releasesOf(key)).newest === releases.newest;
  if (!source) throw new Error(t('Nothing is published in {0}.', from.namespace));
  const warnings = [ofSource.revisions && t('Only the stable version of the source is compared, not its gray versions or rollout.')];
  if (target && source.content === target.content && source.encryptedDataKey === target.encryptedDataKey) {
    const effect = target.inheritedFrom ? t('equal, inherited from {0}', target.inheritedFrom) : t('equal');
    return { key, effect, isCurrent, warnings: [...warnings, releases.revisions && t('Some clients get another version.')] };
  }
  const isEncrypted = source.encryptedDataKey || target?.encryptedDataKey;
  const comparison = {
    key,
    isCurrent,
    effect: target ? t('differs') : t('missing'),
    warnings: [...warnings, ...copyWarnings(source, target),
      releases.hasGray && t('Clients of a gray version keep their version.')],
    contents: isEncrypted ? undefined : { before: target?.content ?? '', after: source.content ?? '' },
    draft: isEncrypted || !mayWrite(key) ? undefined : draftOf(source, key, target),
  };
  if (releases.hasRollout) {
    return { ...comparison, error: new Error(t('A rollout is running in the target. End it before you copy.')) };
  }
  if (isEncrypted && !source.encryptedDataKey) {
    return { ...comparison, error: new Error(t('The target is encrypted, so it cannot be overwritten with plain text.')) };
  }
  if (!mayWrite(key)) return { ...comparison, error: new Error(t('You may only read this configuration.')) };
  const request = publication(source, key, target);
  /** @param {string} message */
  const run = async (message) => {
    // The expected revision covers neither the source, nor an inherited version, nor the start of a rollout.
    if (!await isCurrent()) throw changedMeanwhile();
    const origin = t('Copy of revision {0} from {1}', source.revision, from.namespace);
    await call('Config/Publish', { ...request, message: message || origin }).catch(onRejected);
  };
  return Promise.all([call('Config/Publish', { ...request, checkOnly: true }), audienceOf(key)])
    .then(async ([{ check, md5 }, audience]) => {
      const [writeWarnings] = await warningsOf([{ key, md5, creates: !target }, { key: from }]);
      return { ...comparison, check, writeWarnings, audience, run };
    }, (error) => ({ ...comparison, error }));
}
