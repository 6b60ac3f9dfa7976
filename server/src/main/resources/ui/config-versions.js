// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Reads the versions of one configuration, from members that may lag behind each other.
import { useEffect, useRef, useState } from './preact.js';
import { useCall } from './api.js';
import { mayConfig } from './config-parts.js';
import { number } from './text.js';

/** @typedef {{ namespace: string, group: string, dataId: string }} ConfigKey */
/** @typedef {{ addresses?: string, tag?: string, label?: string, percent?: number, priority?: number }} GrayRule */
/**
 * A Configuration of the API. Revision '0' stands for none.
 * @typedef {{ revision: string, key?: ConfigKey, content?: string, type?: string, encryptedDataKey?: string,
 *   author?: string, address?: string, changedAtMs?: string, message?: string, gray?: string, rule?: GrayRule,
 *   removed?: boolean }} Version
 */
/**
 * What the parts of the page know. `stable` is own or inherited, and has its content.
 * @typedef {{ key: ConfigKey, stable: Version, versions: Version[], grays: Version[], canary?: Version,
 *   overriddenNamespace?: string, reload: () => void }} ConfigState
 */

/** An older response counts only after this time. Then the data has really gone back, as after a restore. */
const MAX_LAG_MS = 5000;

/** @type {Version} */
const NONE = { revision: '0', content: '' };

/** @param {ConfigKey} key @param {Version} version */
export const isInherited = (key, version) => version.key !== undefined && version.key.namespace !== key.namespace;

/** The expectedRevision of a write that replaces a stable version. @param {ConfigKey} key @param {Version} version */
export const ownRevision = (key, version) => (isInherited(key, version) ? '0' : version.revision);

/** The API lists a rollout as a gray version that is named after its steps. @param {Version} version */
export const isRollout = ({ gray = '' }) => /^rollout(_\d+:[^_]+)+$/.test(gray);

/**
 * What a rollout publishes has only the name of its author, and without authentication there is none. The address is
 * that of the rollout's start.
 * @type {(version: Version, index: number, history: Version[]) => Version}
 */
function withOrigin(version, index, history) {
  const start = !version.author && !version.address && history.slice(index).find((each) => isRollout(each) && !each.removed);
  return start && [version, history[index - 1]].some((each) => each?.removed && isRollout(each))
    ? { ...version, address: start.address }
    : version;
}

/** Text is the default, and choosing it would turn the check by name off. @param {Version} version */
export const chosenType = ({ type = '' }) => (type === 'text' ? '' : type);

/**
 * Polls a call about a configuration if the user has the role for it. The audit log would record a denial.
 * @param {'read' | 'write' | 'operate'} role
 * @param {string} method
 * @param {{ key: ConfigKey } & Record<string, unknown>} request
 * @param {'tick' | 'once'} when a dialog loads only once
 */
export function usePermittedCall(role, method, request, when = 'tick') {
  const isPermitted = mayConfig(role, request.key);
  const result = useCall(method, isPermitted ? request : null, when);
  return isPermitted ? result : { isDenied: true };
}

/**
 * A version with its content, once that has arrived. It is requested until a member has it.
 * @param {ConfigKey} key
 * @param {Version | undefined} version
 * @returns {{ loaded?: Version, error?: Error & { code?: string } }}
 */
export function useContent(key, version) {
  const [last, setLast] = useState(NONE);
  const loaded = [version, last].find((each) => each?.content !== undefined && each.revision === version?.revision);
  const request = version && !loaded ? { key, revision: version.revision } : null;
  const { data, error } = useCall('Config/Get', request, 'tick');
  useEffect(() => {
    if (request && data?.revision === request.revision) setLast({ ...version, content: data.content ?? '' });
  }, [data]);
  return loaded ? { loaded } : { error };
}

/**
 * The live state of a configuration. `onPublished` shows an own write before every member has it.
 * @param {ConfigKey} key
 * @returns {{ state?: ConfigState, error?: Error, onPublished: (version: Version) => void }}
 */
export function useVersions(key) {
  const { data, error, reload } = useCall('Config/History', { key }, 'tick');
  const [history, setHistory] = useState(null);
  /**
   * @param {{ versions?: Version[], grays?: Version[], inherited?: Version, overriddenNamespace?: string }} response
   */
  const accept = ({ versions: stored = [], grays = [], inherited, overriddenNamespace }) => {
    const versions = stored.map(withOrigin);
    const newest = Math.max(number(versions[0]?.revision), number(inherited?.revision));
    const next = { versions, grays, inherited, overriddenNamespace, newest, atMs: performance.now() };
    setHistory((/** @type {typeof next | null} */ last) => (
      last && newest < last.newest && next.atMs - last.atMs < MAX_LAG_MS ? last : next));
  };
  useEffect(() => data && accept(data), [data]);
  /** @type {Version[]} */
  const versions = history?.versions ?? [];
  const own = versions.find((each) => !each.gray);
  const wanted = own && !own.removed ? own : history?.inherited ?? NONE;
  const content = useContent(key, history ? wanted : undefined);
  // The last version stays while the next one loads.
  const stable = useRef();
  stable.current = content.loaded ?? stable.current;
  const isLagging = content.error?.code === 'not_found';
  const { grays, overriddenNamespace } = history ?? {};
  return {
    state: stable.current && { key, stable: stable.current, versions, grays, overriddenNamespace, reload },
    error: error ?? (isLagging ? undefined : content.error),
    onPublished: (version) => accept({
      ...history, versions: [version, ...versions.filter((each) => each.revision !== version.revision)],
    }),
  };
}
