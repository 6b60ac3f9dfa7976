// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One page of the instances of a service. The server filters, sorts and counts them.
import { useState } from './preact.js';
import { useCall } from './api.js';
import { rowOf } from './claims.js';
import { parameters, replaceParameters } from './route.js';
import { count, t } from './text.js';

/** @import { Claim, Service } from './claims.js' */

const PAGE_ROWS = 100;

/** The order of the API for the title of each column. */
const orders = new Map([
  [t('Address'), 'ORDER_ADDRESS'], [t('State'), 'ORDER_STATE'], [t('Zone'), 'ORDER_ZONE'],
  [t('Cluster'), 'ORDER_CLUSTER'], [t('Weight'), 'ORDER_WEIGHT'], [t('Metadata'), 'ORDER_METADATA'],
]);

/** The server knows the states only in English. */
const states = new Map([
  [t('Healthy'), 'healthy'], [t('Unhealthy'), 'unhealthy'], [t('Drained'), 'drained'], [t('Disabled'), 'disabled'],
  [t('persistent'), 'persistent'],
]);

/**
 * The filter is in the address, so that a link can lead to one instance.
 * @param {Service} service
 */
export function useInstancePage(service) {
  const [{ order, number }, setView] = useState({ order: { title: null, sign: 0 }, number: 0 });
  const text = parameters().get('filter') ?? '';
  const request = {
    service,
    pageSize: PAGE_ROWS,
    pageNumber: number,
    text: text.replace(new RegExp(t('Weight 0'), 'gi'), 'weight=0').replaceAll('"', '').replace(/\S+/g, (word) => states.get(word) ?? word),
    order: orders.get(order.title),
    descending: order.sign < 0,
  };
  // A change of a disabled instance causes no event, and the member that responds to an event may lag.
  const { data, error, reload } = useCall('Overview/ListInstancePage', request, 'tick');
  /** @type {{ claims?: Claim[], total?: number, matching?: number, pageNumber?: number, serving?: number }} */
  const { claims = [], total = 0, matching = 0, pageNumber = 0, serving = 0 } = data ?? {};
  /** @param {string} typed */
  const onInput = (typed) => {
    const query = parameters();
    if (typed) query.set('filter', typed);
    else query.delete('filter');
    replaceParameters(query);
    setView({ order, number: 0 });
  };
  /** @param {number} step */
  const turn = (step) => () => setView({ order, number: pageNumber + step });
  const position = {
    number: pageNumber + 1,
    previous: pageNumber > 0 ? turn(-1) : null,
    next: (pageNumber + 1) * PAGE_ROWS < matching ? turn(1) : null,
  };
  const rows = claims.map(rowOf);
  const summary = (text || total > PAGE_ROWS)
    && t('{0} of {1} {1|instance|instances}', count(text ? matching : rows.length), count(total));
  return {
    isLoaded: Boolean(data),
    error,
    reload,
    rows,
    serving,
    /** The properties of the Table. */
    table: {
      rows,
      search: { text, onInput, summary, hint: t('Filter: IP, state, zone=a') },
      paged: { order, onSort: (/** @type {object} */ next) => setView({ order: next, number: 0 }), position },
    },
  };
}
