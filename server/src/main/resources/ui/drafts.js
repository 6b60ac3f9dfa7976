// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Unpublished edits of configurations, in the browser's storage. The tabs of a browser share them.
import { useEffect, useState } from './preact.js';
import { root } from './api.js';

/** @import { ConfigKey, Version } from './config-versions.js' */
/** @typedef {{ base: Version, content: string, type: string }} Draft */

/** Servers under different sub-paths of one host share the browser's storage. */
const PREFIX = `${root}draft `;

/** Browsers keep about five million characters for all drafts together. */
const MAX_STORED_LENGTH = 1_000_000;

/** The drafts that the storage could not take. @type {Map<string, Draft>} */
const unsaved = new Map();
addEventListener('beforeunload', (event) => unsaved.size > 0 && event.preventDefault());

/**
 * Removes the drafts of everybody else who has used this browser.
 * @param {string} user empty after a logout
 */
export function keepDraftsOf(user) {
  if ((localStorage.getItem(`${root}drafts of`) ?? '') === user) return;
  unsaved.clear();
  Object.keys(localStorage).filter((key) => key.startsWith(PREFIX)).forEach((key) => localStorage.removeItem(key));
  localStorage.setItem(`${root}drafts of`, user);
}

/** Earlier releases stored only the text, under this key. @param {string} path */
const textKey = (path) => `${PREFIX}#/config/${path}`;

/** @param {string} path @returns {Draft | null} */
function read(path) {
  const stored = localStorage.getItem(PREFIX + path);
  if (stored !== null) return JSON.parse(stored);
  const content = localStorage.getItem(textKey(path));
  // Without a known base, it conflicts with any published version.
  return content === null ? null : { base: { revision: '0', content: '' }, content, type: '' };
}

/** @param {string} path @param {Draft | null} draft @returns {boolean} whether the storage took it */
function write(path, draft) {
  const json = JSON.stringify(draft);
  if (json.length > MAX_STORED_LENGTH) return false;
  try {
    if (draft) localStorage.setItem(PREFIX + path, json);
    else localStorage.removeItem(PREFIX + path);
  } catch {
    return false;
  }
  localStorage.removeItem(textKey(path));
  return true;
}

/** The draft of a configuration. @param {ConfigKey} key */
export function useDraft({ namespace, group, dataId }) {
  const path = [namespace, group, dataId].map(encodeURIComponent).join('/');
  const find = () => unsaved.get(path) ?? read(path);
  /** @type {[Draft | null, (draft: Draft | null) => void]} */
  const [draft, show] = useState(find);
  useEffect(() => {
    const onStorage = () => show(find());
    addEventListener('storage', onStorage);
    return () => removeEventListener('storage', onStorage);
  }, [path]);
  /** @param {Draft | null} next */
  const save = (next) => {
    unsaved.delete(path);
    if (!write(path, next) && next) unsaved.set(path, next);
    show(next);
  };
  /** Removes the draft unless it was edited further. @param {Draft} published */
  const finish = (published) => find()?.content === published.content && save(null);
  return { draft, save, finish, isStored: !unsaved.has(path) };
}
