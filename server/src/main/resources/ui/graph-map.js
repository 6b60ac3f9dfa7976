// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The map of many services and their subscriptions, on which the page Dependencies opens.
import { html, useMemo, useRef, useState } from './preact.js';
import { call } from './api.js';
import { FirstService } from './first-steps.js';
import { Arrow, Card, Gaps, NodeLink, useWidth } from './graph-drawing.js';
import { layOutMap } from './graph-map-layout.js';
import { graphHref, health, keyOf } from './graph-nodes.js';
import { Failure, useFilter } from './parts.js';
import { usePoll } from './poll.js';
import { placeOf } from './problem-groups.js';
import { namespace } from './route.js';
import { count, t } from './text.js';

/** @import { Graph, GraphNode, Neighbour } from './graph-nodes.js' */
/** @import { Edge } from './graph-map-layout.js' */

/** Each service costs one call, which is work for all members. */
const MAX_SERVICES = 30;
const PAUSE_MS = 15_000;
const TYPING_MS = 200;

/** With the neighbors of these services. More are not readable. */
const MAX_NODES = 60;

/**
 * @param {string} text
 * @param {() => boolean} isWanted
 * @returns {Promise<{graphs: Graph[], total: number}>}
 */
async function loadGraphs(text, isWanted) {
  const graphs = [];
  if (text) await new Promise((resolve) => { setTimeout(resolve, TYPING_MS); });
  const { services = [], total = 0 } = isWanted()
    ? await call('Registry/Search', { text, namespace: namespace(), pageSize: MAX_SERVICES }) : {};
  for (const { summary: { service } } of services) {
    if (isWanted()) graphs.push(await call('Dependencies/GetDependencies', { service }));
  }
  return { graphs, total };
}

/** Joins the graphs of single services. @param {Graph[]} graphs */
function join(graphs) {
  /** @type {Map<string, GraphNode>} */
  const nodes = new Map();
  /** @type {Map<string, Edge>} */
  const edges = new Map();
  let isCut = false;
  /** @param {Neighbour} neighbour */
  const add = (neighbour) => {
    const { service } = neighbour;
    const key = keyOf(service);
    const node = { key, name: service.name, place: placeOf(service), link: graphHref(service), ...health(neighbour) };
    if (!nodes.has(key) && nodes.size < MAX_NODES) nodes.set(key, node);
    isCut ||= !nodes.has(key);
    return nodes.has(key) && key;
  };
  /** @type {(subscriber: Neighbour, provider: Neighbour, isInferred?: boolean) => void} */
  const connect = (subscriber, provider, isInferred) => {
    const [from, to] = [add(subscriber), add(provider)];
    if (from && to) edges.set(from + to, { from, to, isInferred });
  };
  graphs.forEach(({ node }) => add(node));
  graphs.forEach(({ node, dependencies }) => dependencies?.forEach((each) => connect(node, each, each.byAddress)));
  graphs.forEach(({ node, subscribers }) => subscribers?.forEach((each) => connect(each, node, each.byAddress)));
  // The server's order follows the health, and the map must not jump when that changes.
  const sorted = [...nodes.values()].sort((a, b) => a.key.localeCompare(b.key));
  const connected = new Set([...edges.values()].flatMap(({ from, to }) => [from, to]));
  return {
    linked: sorted.filter(({ key }) => connected.has(key)),
    single: sorted.filter(({ key }) => !connected.has(key)),
    edges: [...edges].sort(([a], [b]) => a.localeCompare(b)).map(([, edge]) => edge),
    isCut,
  };
}

/** The edges of the service under the pointer or with the focus stand out. @param {{nodes: GraphNode[], edges: Edge[]}} props */
function MapDrawing({ nodes, edges }) {
  const element = useRef();
  const available = useWidth(element);
  const [current, setCurrent] = useState('');
  /** @type {ReturnType<typeof layOutMap>} */
  const { width, height, boxes, paths } = useMemo(
    () => layOutMap(nodes.map(({ key }) => key), edges, available), [nodes, edges, available]);
  const cards = nodes.map((node, index) => ({ node, box: boxes[index] }))
    .sort((a, b) => a.box.x - b.box.x || a.box.y - b.box.y);
  return html`<div class="graph-drawing scroll" ref=${element}>
    <svg width=${width} height=${height} role="group" aria-label=${t('Map of the services')}><${Arrow} />
      <g>${paths.map(({ from, to, path, isBackward, isInferred }) => html`<path key=${from + to} d=${path}
        ...${{ [isBackward ? 'marker-start' : 'marker-end']: 'url(#graph-arrow)' }}
        class=${`graph-edge${isInferred ? ' inferred' : ''}${[from, to].includes(current) ? ' current' : ''}`} />`)}</g>
      ${cards.map(({ node, box }) => html`<g key=${node.key} onpointerenter=${() => setCurrent(node.key)}
        onpointerleave=${() => setCurrent('')}><${Card} node=${node} box=${box}
        onFocus=${() => setCurrent(node.key)} /></g>`)}
    </svg></div>`;
}

/** @param {{text: string}} props */
function Found({ text }) {
  const element = useRef();
  const { data, error } = usePoll(() => loadGraphs(text, () => Boolean(element.current)), PAUSE_MS);
  const graphs = data?.graphs ?? [];
  /** @type {ReturnType<typeof join>} */
  const { linked, single, edges, isCut } = useMemo(() => join(graphs), [data]);
  const legend = [
    t('An arrow leads from a service to one that it subscribes to. Select a service to see all its consumers.'),
    edges.some((each) => each.isInferred) && t('Dashed lines are matched by address.'),
  ];
  return html`<div class="graph" ref=${element}><${Failure} error=${error} />
    ${!data && !error && html`<p class="soft">${t('Waiting for the server')}</p>`}
    ${data?.total === 0 && (text ? html`<p class="soft">${t('There is no such service.')}</p>` : html`<${FirstService} />`)}
    ${data && data.total > graphs.length && html`<div class="notice">${
    t('The map starts from the first {0} of {1} services. Search for a service, or select a namespace.',
    count(graphs.length), count(data.total))}</div>`}
    <${Gaps} graph=${Object.assign({ truncated: isCut }, ...graphs)} />
    ${linked.length > 0 && html`<${MapDrawing} nodes=${linked} edges=${edges} />
      <small class="soft">${legend.filter(Boolean).join(' ')}</small>`}
    ${single.length > 0 && html`<h2>${linked.length ? t('Other services') : t('No dependencies are known between these services')}</h2>
      <div class="graph-singles">${single.map((node) => html`<${NodeLink} key=${node.key} node=${node} />`)}</div>`}
  </div>`;
}

/** @returns {unknown} */
export function ServiceMap() {
  const filter = useFilter();
  const text = filter.get('search');
  return html`<section class="card graph">
    <label>${t('Start from a service')}<input type="search" value=${text} maxlength="256"
      placeholder=${t('name, IP, port, application or key=value')} onInput=${filter.set('search')} /></label>
    <${Found} key=${text} text=${text} /></section>`;
}
