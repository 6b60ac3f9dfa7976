// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Suggests the hosts, zones and applications that a drain can select.
import { useEffect, useRef, useState } from './preact.js';
import { lookUp } from './api.js';
import { keyOf } from './graph-nodes.js';
import { compare, sortKey } from './order.js';
import { namespace } from './route.js';

/** @typedef {import('./graph-nodes.js').DrainTargets} DrainTargets */

const DELAY_MS = 200;

/** No call lists the targets of a namespace, so each service costs one call. Typing finds other services. */
const MAX_SERVICES = 20;

/**
 * The values in the first services that match the typed text. A suggestion that cannot be loaded is left out.
 * @param {'ip' | 'zone' | 'app'} by
 * @param {string | null} text null until the user has reached the form
 * @returns {string[]}
 */
export function useDrainTargets(by, text) {
  /** @type {Map<string, DrainTargets | undefined>} */
  const known = useRef(new Map()).current;
  const [, show] = useState(null);
  useEffect(() => {
    let isCurrent = true;
    const load = async () => {
      const { services = [] } = await lookUp('Registry/Search', { text, namespace: namespace(), pageSize: MAX_SERVICES });
      for (const { summary: { service } } of services) {
        if (isCurrent && !known.has(keyOf(service))) {
          known.set(keyOf(service), (await lookUp('Dependencies/GetDependencies', { service })).drainTargets);
          show({});
        }
      }
    };
    const timer = text === null ? undefined : setTimeout(() => load().catch(() => {}), DELAY_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [text]);
  const values = [...known.values()].flatMap((targets) => (
    (!namespace() || targets?.namespace === namespace()) && targets?.[`${by}s`]) || []);
  return [...new Set(values)].map((value) => ({ value, key: sortKey(value) }))
    .sort((a, b) => compare(a.key, b.key)).map(({ value }) => value);
}
