// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Places many services in columns, so that each arrow leads from a subscriber on the left to a service on the right.
import { NODE_HEIGHT } from './graph-layout.js';

/**
 * @typedef {{from: string, to: string, isInferred?: boolean}} Edge
 * @typedef {{column: number, y: number, height: number, before: Slot[]}} Slot The place of a node, or of a passing edge.
 */

const GAP = 14;
const COLUMN_GAP = 56;
const [MIN_WIDTH, MAX_WIDTH] = [170, 260];

/**
 * The column of each node: one right of its rightmost subscriber. An edge that closes a cycle does not count.
 * @type {(keys: string[], edges: Edge[]) => Map<string, number>}
 */
function columnsOf(keys, edges) {
  const columns = new Map();
  /** @type {(key: string) => number} */
  const visit = (key) => {
    if (!columns.has(key)) {
      columns.set(key, -1);
      columns.set(key, 1 + Math.max(-1, ...edges.filter(({ to }) => to === key).map(({ from }) => visit(from))));
    }
    return columns.get(key);
  };
  keys.forEach(visit);
  return columns;
}

/** @param {Slot} slot */
const middle = ({ y, height }) => y + height / 2;

/** Puts each slot as near to those before it as the others allow. @param {Slot[]} column */
function stack(column) {
  /** @param {Slot} slot */
  const wanted = ({ before }) => before.reduce((sum, each) => sum + middle(each) / before.length, 0);
  let top = 0;
  for (const slot of column.sort((a, b) => wanted(a) - wanted(b))) {
    slot.y = Math.max(top, wanted(slot) - slot.height / 2);
    top = slot.y + slot.height + GAP;
  }
}

/**
 * An edge gets a slot in each column that it passes, so it never runs behind a node.
 * @param {string[]} keys of the nodes
 * @param {Edge[]} edges
 * @param {number} available the width; a map with many columns is wider
 */
export function layOutMap(keys, edges, available) {
  const columns = columnsOf(keys, edges);
  /** @type {Map<string, Slot>} */
  const slots = new Map();
  /** @type {(key: string, column?: number, height?: number) => Slot} */
  const slotOf = (key, column = columns.get(key) ?? 0, height = NODE_HEIGHT) => {
    const slot = slots.get(key) ?? { column, y: 0, height, before: [] };
    slots.set(key, slot);
    return slot;
  };
  keys.forEach((key) => slotOf(key));
  const routes = edges.map((edge) => {
    const isBackward = slotOf(edge.from).column > slotOf(edge.to).column;
    const [left, right] = isBackward ? [edge.to, edge.from] : [edge.from, edge.to];
    const route = [slotOf(left)];
    for (let column = route[0].column + 1; column < slotOf(right).column; column++) {
      route.push(slotOf(`${left} ${isBackward} ${column}`, column, 0));
    }
    route.push(slotOf(right));
    route.slice(1).forEach((slot, index) => slot.before.push(route[index]));
    return { edge, route, isBackward };
  });
  const all = [...slots.values()];
  const total = 1 + Math.max(0, ...columns.values());
  for (let column = 0; column < total; column++) stack(all.filter((slot) => slot.column === column));
  const width = Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, Math.floor((available + COLUMN_GAP) / total) - COLUMN_GAP));
  /** @param {Slot} slot */
  const leftOf = (slot) => slot.column * (width + COLUMN_GAP);
  /** @param {Slot[]} route */
  const pathOf = ([first, ...rest]) => rest.reduce((path, slot, index) => {
    const [x, fromY, y] = [leftOf(slot), middle(rest[index - 1] ?? first), middle(slot)];
    const bend = x - COLUMN_GAP / 2;
    return `${path} H${x - COLUMN_GAP + 10} C${bend},${fromY} ${bend},${y} ${x - 10},${y} H${x}`;
  }, `M${leftOf(first) + width},${middle(first)}`);
  return {
    width: total * (width + COLUMN_GAP) - COLUMN_GAP,
    height: Math.max(0, ...all.map(({ y, height }) => y + height)) + 2,
    boxes: keys.map((key) => ({ x: leftOf(slotOf(key)), y: slotOf(key).y, width })),
    paths: routes.map(({ edge, route, isBackward }) => ({ ...edge, isBackward, path: pathOf(route) })),
  };
}
