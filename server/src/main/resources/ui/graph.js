// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The dependency graph of one service, and the page that opens on the map of all.
import { html, useEffect, useMemo, useState } from './preact.js';
import { onEvent, useCall } from './api.js';
import { Effect } from './deployments.js';
import { Drawing, Gaps } from './graph-drawing.js';
import { ServiceMap } from './graph-map.js';
import { keyOf, nodesOf } from './graph-nodes.js';
import { load } from './libraries.js';
import { compare, sortKey } from './order.js';
import { Failure, may, mayEverywhere, Scope } from './parts.js';
import { href, namespace, parameters, serviceHref } from './route.js';
import { t } from './text.js';

/** @typedef {import('./graph-nodes.js').Graph} Graph */
/** @typedef {Event & {target: HTMLInputElement}} FieldEvent */

/** Subscriptions change without an event, and each call is work for all members. A tick is a second. */
const GRAPH_TICKS = 3;
const DRY_RUN_TICKS = 10;

/** @type {(method: string, request: object | null, everyTicks: number) => ReturnType<typeof useCall>} */
function useRefreshed(method, request, everyTicks) {
  const state = useCall(method, request, 'never');
  useEffect(() => {
    let ticks = 0;
    return onEvent((/** @type {string} */ event) => {
      if (event === 'connected' || (event === 'tick' && ++ticks % everyTicks === 0)) state.reload();
    });
  }, [state.reload]);
  return state;
}

/**
 * The value is a selector as JSON, or empty.
 * @param {{targets: import('./graph-nodes.js').DrainTargets, value: string, onChange: (value: string) => void}} props
 */
function DrainChoice({ targets, value, onChange }) {
  const chosen = JSON.parse(value || '{}');
  /** @type {(by: string, label: string, present?: string[]) => unknown} */
  const options = (by, label, present = []) => {
    // The chosen one stays when its instances are gone.
    const all = [...new Set([...present, chosen[by]])].filter(Boolean).sort((a, b) => compare(sortKey(a), sortKey(b)));
    return all.map((each) => html`<option key=${each} value=${JSON.stringify({ [by]: each })}>
      ${t('{0}: {1}', label, each)}</option>`);
  };
  return html`<label>${t('Dry run of a drain')}
    <select value=${value} onChange=${(/** @type {FieldEvent} */ event) => onChange(event.target.value)}>
      <option value="">${t('none')}</option>
      ${options('app', t('Application'), targets.apps)}
      ${options('zone', t('Zone'), targets.zones)}
      ${options('ip', t('Host (IP address)'), targets.ips)}
    </select></label>`;
}

/** @param {{graph: Graph}} props */
function Neighbourhood({ graph }) {
  const [filter, setFilter] = useState('');
  const [drained, setDrained] = useState('');
  const targets = graph.drainTargets;
  const scope = targets && may('operate', { ...targets, name: '' }) && { namespace: targets.namespace };
  const selector = scope && drained && { scoped: { ...JSON.parse(drained), scope } };
  const dryRun = useRefreshed('Drains/Rehearse', selector ? { selector } : null, DRY_RUN_TICKS);
  const effect = !dryRun.error && dryRun.data;
  const { centre, subscribers, dependencies } = useMemo(() => nodesOf(graph, effect?.services ?? []), [graph, effect]);
  /** @param {import('./graph-nodes.js').GraphNode} node */
  const matches = ({ name, place }) => `${name} ${place}`.toLowerCase().includes(filter.trim().toLowerCase());
  const legend = [
    t('Use the arrow keys to go to a service, and Enter to open it.'),
    [...subscribers, ...dependencies].some((each) => each.isInferred) && t('Dashed lines are matched by address.'),
    t('Consumers that only query, such as DNS clients, are not shown.'),
    !mayEverywhere('operate') && t('You see only what your permissions allow.'),
  ];
  return html`<div class="row">
      <label>${t('Filter by name')}<input type="search" value=${filter}
        onInput=${(/** @type {FieldEvent} */ event) => setFilter(event.target.value)} /></label>
      ${scope && html`<${DrainChoice} targets=${targets} value=${drained} onChange=${setDrained} />`}
    </div>
    <${Gaps} graph=${graph} /><${Failure} error=${dryRun.error} />
    ${scope && effect && html`<p role="status"><${Scope} ...${scope} /> ${[
      t('This changes nothing. Thick lines lead to services that would lose healthy instances.'),
      effect.total > effect.services.length && t('Only the {0} greatest losses are shown.', effect.services.length),
    ].filter(Boolean).join(' ')}</p>`}
    <${Drawing} key=${filter + drained} centre=${{ ...centre, link: serviceHref(graph.node.service) }}
      subscribers=${subscribers.filter(matches)} dependencies=${dependencies.filter(matches)} />
    <small class="soft">${legend.filter(Boolean).join(' ')}</small>
    ${effect && html`<div><${Effect} effect=${effect} /></div>`}`;
}

/** @param {{service: import('./graph-nodes.js').Service}} props */
export function ServiceGraph({ service }) {
  const [library, setLibrary] = useState({});
  useEffect(() => {
    load('d3-hierarchy.js').then(() => setLibrary({ isLoaded: true }), (error) => setLibrary({ error }));
  }, []);
  const { data, error } = useRefreshed('Dependencies/GetDependencies', { service }, GRAPH_TICKS);
  return html`<section class="card graph"><${Failure} error=${library.error ?? error} />
    ${data && library.isLoaded && html`<${Neighbourhood} key=${keyOf(service)} graph=${data} />`}</section>`;
}

export function GraphPage() {
  const name = namespace() && parameters().get('service');
  if (!name) return html`<div class="head"><h1>${t('Dependencies')}</h1></div><${ServiceMap} />`;
  const service = { namespace: namespace(), group: parameters().get('group') || 'DEFAULT_GROUP', name };
  return html`<div class="head"><h1>${t('Dependencies of {0}', name)}</h1>
      <span class="soft">${t('Group {0}, namespace {1}', service.group, service.namespace)}</span>
      <a href=${href('graph')}>${t('Back to the map')}</a></div>
    <${ServiceGraph} service=${service} />`;
}
