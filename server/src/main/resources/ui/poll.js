// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Data that is read at a fixed rate, however often the registry changes.
import { useEffect, useState } from './preact.js';
import { onEvent } from './api.js';
import { t } from './text.js';

/**
 * @template T
 * @typedef {{data?: T, error?: Error}} Polled After an error, the data is that of the last success.
 */

/**
 * Loads now, and again after each pause while the page is visible. It stops at a denial, which the audit log records.
 * @template T
 * @param {() => Promise<T>} load only the function of the first render is used
 * @param {number} pauseMs
 * @returns {Polled<T>}
 */
export function usePoll(load, pauseMs) {
  const [state, setState] = useState({});
  useEffect(() => {
    let timer = 0;
    let isOpen = true;
    let isRunning = false;
    /** @type {string | undefined} */
    let failure;
    const poll = async () => {
      if (document.hidden || isRunning || failure === 'permission_denied') return;
      clearTimeout(timer);
      isRunning = true;
      const next = await load().then((data) => ({ data, error: undefined }), (error) => ({ error }));
      isRunning = false;
      failure = next.error?.code;
      if (!isOpen) return;
      setState((/** @type {Polled<T>} */ before) => ({ ...before, ...next }));
      timer = setTimeout(poll, pauseMs);
    };
    poll();
    document.addEventListener('visibilitychange', poll);
    const stop = onEvent((/** @type {string} */ event) => (
      event === 'connected' || (event === 'tick' && failure === 'unavailable')) && poll());
    return () => {
      isOpen = false;
      stop();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', poll);
    };
  }, []);
  return state;
}

/**
 * An error to show beside a response that lacks some members.
 * @param {{silentMembers?: string[]}} [data]
 */
export const silence = (data) => data?.silentMembers
  && { message: t('Incomplete: no response from {0} (down or busy).', data.silentMembers.join(', ')) };
