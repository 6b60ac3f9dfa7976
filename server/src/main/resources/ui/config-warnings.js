// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The server's warnings about a write, which the user sees before confirming it.
import { html, useEffect, useState } from './preact.js';
import { call } from './api.js';
import { Warnings } from './config-check.js';
import { isRollout } from './config-versions.js';
import { t } from './text.js';

/** @import { Check } from './config-check.js' */
/** @typedef {{ key: object, creates?: boolean, md5?: string, toRevision?: string }} Write */

const MAX_WRITES = 100;
const TIMEOUT_MS = 5000;

/**
 * The warnings of each write. A failure only shortens the list, so that it does not prevent the write.
 * @param {Write[]} writes
 * @returns {Promise<Check[]>}
 */
export async function warningsOf(writes) {
  if (!writes.length) return [];
  /** @type {{ entries?: Check[] }} */
  const { entries } = await Promise.race([
    call('Config/GetWriteWarnings', { writes: writes.slice(0, MAX_WRITES) }).catch(() => ({})),
    new Promise((resolve) => { setTimeout(resolve, TIMEOUT_MS, {}); }),
  ]);
  return entries ? [...entries, ...await warningsOf(writes.slice(MAX_WRITES))] : [];
}

/**
 * The warnings of one write; undefined while they load.
 * @param {Write | false} write
 * @returns {Check | undefined}
 */
export function useWarnings(write) {
  const name = JSON.stringify(write);
  const [found, setFound] = useState({});
  useEffect(() => {
    if (write) warningsOf([write]).then(([entry = {}]) => setFound({ [name]: entry }));
  }, [name]);
  return write ? found[name] : {};
}

/** For a page that has not loaded the versions of the configuration. @param {{ write: Write }} props */
export function WriteWarnings({ write }) {
  const [history, setHistory] = useState({});
  useEffect(() => {
    call('Config/History', { key: write.key }).then(setHistory, () => setHistory({}));
  }, []);
  return html`<${Warnings} ...${useWarnings(write)} />
    ${history.grays?.some(isRollout) && html`<div class="notice">${t('This ends the running canary rollout.')}</div>`}`;
}
