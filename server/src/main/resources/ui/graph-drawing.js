// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Draws the dependency graph. Each side shows one page of its nodes, so the text never shrinks.
import { html, useLayoutEffect, useRef, useState } from './preact.js';
import { HEADING_HEIGHT, layOut, NODE_HEIGHT, nodesPerSide } from './graph-layout.js';
import { count, t } from './text.js';

/** @typedef {import('./graph-nodes.js').GraphNode} GraphNode */

const symbols = { good: '✓', warn: '▲', bad: '✕', soft: '○' };

/** The key of the node whose link was followed. It keeps the focus as the centre of the next graph. */
let followed = '';

/** @param {{node: GraphNode, onFocus?: () => void}} props */
export function NodeLink({ node, onFocus }) {
  const text = [node.name, node.place, node.state, node.isInferred && t('matched by address')];
  return html`<a class="graph-node" data-kind=${node.kind} href=${node.link} tabindex=${node.link ? 0 : -1}
      title=${text.filter(Boolean).join(', ')} onFocus=${onFocus} onClick=${() => { followed = node.key; }}>
    <strong><bdi>${node.name}</bdi></strong>
    <small><span class=${node.kind}><span aria-hidden="true">${symbols[node.kind]}</span> ${node.state}</span>
      ${node.place && ` · ${node.place}`}</small>
  </a>`;
}

/** @param {{node: GraphNode, box: import('./graph-layout.js').Box, onFocus?: () => void}} props */
export const Card = ({ box: { x, y, width }, ...link }) => html`
  <foreignObject x=${x} y=${y} width=${width} height=${NODE_HEIGHT}><${NodeLink} ...${link} /></foreignObject>`;

export const Arrow = () => html`<marker id="graph-arrow" markerUnits="userSpaceOnUse" markerWidth="10"
  markerHeight="10" refX="9" refY="5" orient="auto-start-reverse"><path d="M0,0 L10,5 L0,10 Z" /></marker>`;

/**
 * Why edges may be missing.
 * @param {{graph: import('./graph-nodes.js').Graph}} props
 */
export function Gaps({ graph: { silentMembers, starting, migrating, ambiguous, truncated } }) {
  return [
    silentMembers && t('Subscriptions on {0} are missing: no response.', silentMembers.join(', ')),
    starting && t('A server has just started. Some subscribers may not have reconnected yet.'),
    migrating && t('A migration is running. Subscribers at the source registry are missing.'),
    ambiguous && t('Dependencies may be missing: clients without an application name share an address.'),
    truncated && t('There are too many connected services. Some are neither shown nor counted.'),
  ].filter(Boolean).map((text) => html`<div class="notice" role="status" key=${text}>${text}</div>`);
}

/** @param {{current: HTMLElement}} element @returns {number} */
export function useWidth(element) {
  const [width, setWidth] = useState(300);
  useLayoutEffect(() => {
    const frame = element.current;
    const measure = () => frame.clientWidth && setWidth(frame.clientWidth);
    // The height follows the width, and must not change while the observer runs.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(frame);
    measure();
    return () => observer.disconnect();
  }, []);
  return width;
}

/**
 * The buttons are never disabled, so that they keep the focus: the first page follows the last.
 * @param {{title: string, nodes: GraphNode[], page: number, pages: number, turnTo: (page: number) => void}} props
 */
function Heading({ title, nodes, page, pages, turnTo }) {
  const troubled = nodes.filter(({ kind }) => kind === 'warn' || kind === 'bad').length;
  const details = [
    pages > 1 && t('Page {0} of {1}', page + 1, pages),
    troubled && t('{0} with problems', count(troubled)),
  ];
  /** @type {(label: string, step: number, symbol: string) => unknown} */
  const button = (label, step, symbol) => html`<button type="button" aria-label=${t('{0}: {1}', title, label)}
    onClick=${() => turnTo((page + step + pages) % pages)}>${symbol}</button>`;
  return html`<div class="graph-heading">
    <strong>${t('{0}: {1}', title, count(nodes.length))}</strong>
    ${pages > 1 && [button(t('Previous page'), -1, '‹'), button(t('Next page'), 1, '›')]}
    <small class="soft">${details.filter(Boolean).join(' · ')}</small>
  </div>`;
}

/** @param {KeyboardEvent & {target: HTMLAnchorElement, currentTarget: Element}} event */
function moveFocus(event) {
  const all = [...event.currentTarget.querySelectorAll('a')];
  const at = all.indexOf(event.target);
  const column = event.target.closest('g');
  const next = {
    ArrowUp: all[at - 1],
    ArrowDown: all[at + 1],
    ArrowLeft: column?.previousElementSibling?.querySelector('a'),
    ArrowRight: column?.nextElementSibling?.querySelector('a'),
  }[event.key];
  if (at < 0 || !next || event.altKey || event.metaKey) return;
  event.preventDefault();
  next.focus();
}

/** @param {{centre: GraphNode, subscribers: GraphNode[], dependencies: GraphNode[]}} props */
export function Drawing({ centre, subscribers, dependencies }) {
  const element = useRef();
  const width = useWidth(element);
  const [turned, turn] = useState({});
  const centreLink = () => element.current.querySelector('.graph-centre a');
  useLayoutEffect(() => {
    if (followed === centre.key) centreLink().focus({ preventScroll: true });
    followed = '';
  }, []);
  // A node loses the focus when a change of health moves it.
  const focused = element.current?.contains(document.activeElement) && document.activeElement;
  useLayoutEffect(() => {
    if (focused) (focused.isConnected ? focused : centreLink()).focus({ preventScroll: true });
  });
  const size = nodesPerSide(width);
  const sides = [subscribers, dependencies].map((nodes, side) => {
    const pages = Math.max(1, Math.ceil(nodes.length / size));
    const page = Math.min(turned[side] ?? 0, pages - 1);
    return { nodes, page, pages, shown: nodes.slice(page * size, (page + 1) * size) };
  });
  const layout = layOut(width, sides.map(({ shown }) => shown.length));
  /** @type {(side: number, title: string, isHit: (node: GraphNode) => unknown) => unknown} */
  const column = (side, title, isHit) => {
    const { heading, leaves } = layout.sides[side];
    const { shown } = sides[side];
    return html`<g role="group" aria-label=${title}>
      <foreignObject ...${heading} height=${HEADING_HEIGHT}><${Heading} title=${title} ...${sides[side]}
        turnTo=${(/** @type {number} */ page) => turn({ ...turned, [side]: page })} /></foreignObject>
      ${shown.map((node, i) => html`<path d=${leaves[i].edge} marker-end="url(#graph-arrow)"
        class=${`graph-edge${node.isInferred ? ' inferred' : ''}${isHit(node) ? ' hit' : ''}`} />`)}
      ${shown.map((node, i) => html`<${Card} key=${node.key} node=${node} box=${leaves[i]} />`)}
    </g>`;
  };
  return html`<div class="graph-drawing" ref=${element} onKeyDown=${moveFocus}>
    <svg width="100%" height=${layout.height} role="group" aria-label=${t('Dependencies of {0}', centre.name)}>
      <${Arrow} />
      ${column(0, t('Subscribers'), () => centre.losesInstances)}
      <g class="graph-centre"><${Card} node=${centre} box=${layout.centre} /></g>
      ${column(1, t('Subscribes to'), (node) => node.losesInstances)}
    </svg></div>`;
}
