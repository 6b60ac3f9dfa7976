// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The part of a drain that waits for clients that poll. The server only says how long they need.
import { CallError, lookUp } from './api.js';
import { t } from './text.js';

/** @type {Record<string, string>} */
const clientNames = {
  'DNS resolvers': t('DNS resolvers'),
  'Eureka clients': t('Eureka clients'),
  'Nacos 1.x clients without a subscription': t('Nacos 1.x clients without a subscription'),
};

/** @typedef {{ endMs: number, clients: string, selector: object }} PollingWait */

/**
 * @param {{ pollingMs?: string, pollingClients?: string }} report a response that has just arrived
 * @param {object} selector the drained instances
 * @returns {PollingWait | undefined} nothing if the drain is complete, or lacks more than polls
 */
export function pollingWait({ pollingMs, pollingClients = '' }, selector) {
  if (!pollingMs) return undefined;
  return { endMs: performance.now() + Number(pollingMs), clients: clientNames[pollingClients] ?? pollingClients, selector };
}

/**
 * Throws if the instances are not drained at the end.
 *
 * @param {PollingWait} wait
 * @param {(text: string) => void} onProgress
 */
export async function awaitPolls({ endMs, clients, selector }, onProgress) {
  for (let leftMs = endMs - performance.now(); leftMs > 0; leftMs = endMs - performance.now()) {
    onProgress(t('The drain is in effect. Waiting another {0} s for {1}.', Math.ceil(leftMs / 1000), clients));
    await new Promise((resolve) => { setTimeout(resolve, Math.min(leftMs, 5000)); });
  }
  if (!await isStillDrained(selector)) {
    throw new Error(t('A selected instance is not drained, because the drain was ended or the instance has just registered.'));
  }
}

/**
 * This is a dry run: a second drain would overrule an operator who has ended the first one.
 *
 * @param {object} selector
 */
async function isStillDrained(selector) {
  try {
    const { instances, alreadyDrained } = await lookUp('Drains/Rehearse', { selector });
    return instances === alreadyDrained;
  } catch (error) {
    // The instances have deregistered.
    if (error instanceof CallError && error.code === 'not_found') return true;
    throw error;
  }
}
