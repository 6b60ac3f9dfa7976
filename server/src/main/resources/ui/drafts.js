// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Unpublished edits of configurations, in the browser's storage. The tabs of a browser share them.
import { useEffect, useRef, useState } from './preact.js';
import { root } from './api.js';
import { readLarge, removeAllLarge, removeLarge, writeLarge } from './large-drafts.js';

/** @import { ConfigKey, Version } from './config-versions.js' */
/** @typedef {{ base: Version, content: string, type: string }} Draft */

/** Servers under different sub-paths of one host share the browser's storage. */
const PREFIX = `${root}draft `;

/** localStorage keeps about five million characters for all drafts together. */
const MAX_STORED_LENGTH = 1_000_000;

/** The large drafts that are not stored yet, or could not be stored. @type {Map<string, Draft>} */
const unsaved = new Map();
addEventListener('beforeunload', (event) => unsaved.size > 0 && event.preventDefault());

/** Large drafts are written one at a time, so that fast typing causes few writes. */
let writes = Promise.resolve();

/** Without IndexedDB, there is nothing to remove or to read. @param {unknown} error */
const warn = (error) => console.warn('large drafts are not available:', error);

/**
 * Removes the drafts of everybody else who has used this browser.
 * @param {string} user empty after a logout
 */
export function keepDraftsOf(user) {
  if ((localStorage.getItem(`${root}drafts of`) ?? '') === user) return;
  unsaved.clear();
  Object.keys(localStorage).filter((key) => key.startsWith(PREFIX)).forEach((key) => localStorage.removeItem(key));
  removeAllLarge().catch(warn);
  localStorage.setItem(`${root}drafts of`, user);
}

/** Earlier releases stored only the text, under this key. @param {string} path */
const textKey = (path) => `${PREFIX}#/config/${path}`;

/** Marks a draft as large. Its value changes with each write, which notifies the other tabs. @param {string} path */
const largeKey = (path) => `${PREFIX}large ${path}`;

/** @param {string} path @returns {Draft | null | undefined} undefined if it must be loaded */
function find(path) {
  if (unsaved.has(path)) return unsaved.get(path);
  const stored = localStorage.getItem(PREFIX + path);
  if (stored !== null) return JSON.parse(stored);
  if (localStorage.getItem(largeKey(path)) !== null) return undefined;
  const content = localStorage.getItem(textKey(path));
  // Without a known base, it conflicts with any published version.
  return content === null ? null : { base: { revision: '0', content: '' }, content, type: '' };
}

/** @param {string} path @returns {Promise<Draft | null>} */
async function load(path) {
  const found = find(path);
  return found === undefined ? await readLarge(path).catch(warn) ?? null : found;
}

/** @param {string} path @param {Draft | null} draft @returns {boolean} whether localStorage took it */
function writeSmall(path, draft) {
  const json = JSON.stringify(draft);
  if (json.length > MAX_STORED_LENGTH) return false;
  try {
    if (draft) localStorage.setItem(PREFIX + path, json);
    else localStorage.removeItem(PREFIX + path);
  } catch {
    return false;
  }
  if (unsaved.delete(path) || localStorage.getItem(largeKey(path)) !== null) removeLarge(path).catch(warn);
  [largeKey(path), textKey(path)].forEach((key) => localStorage.removeItem(key));
  return true;
}

/** Stores the latest unsaved draft, unless an earlier call has. @param {string} path */
async function flush(path) {
  const draft = unsaved.get(path);
  if (!draft) return;
  await writeLarge(path, draft);
  if (unsaved.get(path) !== draft) return;
  [PREFIX + path, textKey(path)].forEach((key) => localStorage.removeItem(key));
  localStorage.setItem(largeKey(path), String(Math.random()));
  unsaved.delete(path);
}

/** @param {string} path @param {Draft | null} draft @returns {Promise<boolean>} whether the browser has stored it */
async function write(path, draft) {
  if (writeSmall(path, draft) || !draft) return true;
  unsaved.set(path, draft);
  const flushed = writes.then(() => flush(path));
  writes = flushed.catch(warn);
  return flushed.then(() => true, () => false);
}

/** The draft of a configuration. It is undefined while a large one loads. @param {ConfigKey} key */
export function useDraft({ namespace, group, dataId }) {
  const path = [namespace, group, dataId].map(encodeURIComponent).join('/');
  /** @type {[Draft | null | undefined, (draft: Draft | null) => void]} */
  const [draft, show] = useState(() => find(path));
  const [isStored, setStored] = useState(true);
  // Counts the saves and loads, so that a slow load replaces nothing newer.
  const turn = useRef(0);
  useEffect(() => {
    const reload = async () => {
      turn.current += 1;
      const own = turn.current;
      const loaded = await load(path);
      if (own === turn.current) show(loaded);
    };
    if (draft === undefined) reload();
    if (unsaved.has(path)) write(path, unsaved.get(path) ?? null).then(setStored);
    addEventListener('storage', reload);
    return () => removeEventListener('storage', reload);
  }, [path]);
  /** @param {Draft | null} next */
  const save = (next) => {
    turn.current += 1;
    write(path, next).then(setStored);
    show(next);
  };
  /** Removes the draft unless it was edited further. @param {Draft} published */
  const finish = async (published) => (await load(path))?.content === published.content && save(null);
  return { draft, save, finish, isStored };
}
