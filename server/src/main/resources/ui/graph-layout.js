// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Places the nodes and edges of the dependency graph: two trees of d3-hierarchy that share their root.

/**
 * @typedef {{x: number, y: number, width: number}} Box
 * @typedef {Box & {edge: string}} Leaf The edge is an SVG path from the subscriber to the service.
 * @typedef {{height: number, centre: Box, sides: {heading: Box, leaves: Leaf[]}[]}} Layout
 */

export const NODE_HEIGHT = 46;
export const HEADING_HEIGHT = 52;
const MIDDLE = NODE_HEIGHT / 2;
const ROW = NODE_HEIGHT + 8;

/** Three columns need this width. */
const WIDE = 720;

/** The room for edges beside a single column. */
const INDENT = 36;

/**
 * The offsets of the leaves from their root.
 * @type {(leaves: number, distance: number) => {x: number, y: number}[]}
 */
function fan(leaves, distance) {
  const { hierarchy, tree } = Reflect.get(window, 'd3');
  const root = hierarchy({ children: Array.from({ length: leaves }, () => ({})) });
  /** @type {{x: number, y: number}[]} */
  const placed = tree().nodeSize([ROW, distance])(root).children ?? [];
  // The library's trees grow downwards.
  return placed.map(({ x, y }) => ({ x: y, y: x }));
}

/** @type {(from: Box, to: Box) => string} */
function curve(from, to) {
  const start = from.x + from.width;
  const bend = (start + to.x) / 2 - 8;
  const [fromY, toY] = [from.y + MIDDLE, to.y + MIDDLE];
  return `M${start},${fromY} C${bend},${fromY} ${bend},${toY} ${to.x - 12},${toY} H${to.x}`;
}

/** @type {(total: number, counts: number[]) => Layout} */
function columns(total, counts) {
  const width = Math.round(total * 0.27);
  const rows = Math.max(1, ...counts);
  const centre = { x: (total - width) / 2, y: HEADING_HEIGHT + (rows - 1) * ROW / 2, width };
  const sides = [-1, 1].map((direction, side) => ({
    heading: { x: centre.x + direction * centre.x, y: 0, width },
    leaves: fan(counts[side], direction * centre.x).map(({ x, y }) => {
      const box = { x: centre.x + x, y: centre.y + y, width };
      return { ...box, edge: direction < 0 ? curve(box, centre) : curve(centre, box) };
    }),
  }));
  return { height: HEADING_HEIGHT + rows * ROW, centre, sides };
}

/** @type {(total: number, counts: number[]) => Layout} */
function stacked(total, counts) {
  const width = total - INDENT;
  const centre = { x: 0, y: HEADING_HEIGHT + counts[0] * ROW + 8, width: total };
  const below = centre.y + ROW;
  const sides = [0, below].map((top, side) => ({
    heading: { x: INDENT, y: top, width },
    leaves: fan(counts[side], INDENT).map((offset) => {
      const y = top + HEADING_HEIGHT + (counts[side] - 1) * ROW / 2 + offset.y;
      const edge = side
        ? `M10,${centre.y + NODE_HEIGHT} V${y + MIDDLE} H${INDENT}`
        : `M${INDENT},${y + MIDDLE} H10 V${centre.y}`;
      return { x: offset.x, y, width, edge };
    }),
  }));
  return { height: below + HEADING_HEIGHT + counts[1] * ROW, centre, sides };
}

/** @type {(width: number) => number} */
export const nodesPerSide = (width) => (width < WIDE ? 5 : 8);

/**
 * Subscribers are left of the service and dependencies right of it; on a narrow screen above and below it.
 * @param {number} width
 * @param {number[]} counts of subscribers and of dependencies
 */
export const layOut = (width, counts) => (width < WIDE ? stacked : columns)(width, counts);
