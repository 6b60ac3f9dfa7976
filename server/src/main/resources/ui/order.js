// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The order of table cells. Numbers and IP addresses sort by value.

const collator = new Intl.Collator(undefined, { numeric: true });

/** The units that text.js prints, in milliseconds or bytes. */
const UNITS = new Map(Object.entries({
  '': 1, '%': 1, B: 1, KB: 1 << 10, MB: 1 << 20,
  ms: 1, s: 1e3, min: 6e4, h: 36e5, days: 864e5,
  毫秒: 1, 秒: 1e3, 分钟: 6e4, 小时: 36e5, 天: 864e5,
}));

/**
 * Writes a leading IPv6 address as eight decimal numbers, which the collator orders after IPv4.
 * @param {string} text
 */
function expandIpv6(text) {
  const [, ip, rest] = /^\[?([\da-f]*:[\da-f]*:[\da-f:]*)(.*)/is.exec(text) ?? [];
  if (!ip) return text;
  const [head, tail] = ip.split('::').map((half) => half.split(':').filter(Boolean));
  const groups = tail ? [...head, ...Array(Math.max(0, 8 - head.length - tail.length)).fill('0'), ...tail] : head;
  return groups.length === 8 ? `256.${groups.map((group) => parseInt(group, 16)).join('.')}${rest}` : text;
}

/**
 * What a cell is compared by.
 * @param {unknown} value
 */
export function sortKey(value) {
  if (typeof value === 'number') return value;
  const text = String(value ?? '').trim();
  const [, digits, unit] = /^(-?\d[\d,]*(?:\.\d+)?) ?(\S*)$/.exec(text) ?? [];
  const factor = UNITS.get(unit);
  return factor ? Number(digits.replaceAll(',', '')) * factor : expandIpv6(text);
}

/**
 * Compares two sort keys. Text comes before numbers, so an empty cell is the smallest.
 * @param {string | number} a
 * @param {string | number} b
 */
export function compare(a, b) {
  if (typeof a === 'number') return typeof b === 'number' ? a - b : 1;
  return typeof b === 'number' ? -1 : collator.compare(a, b);
}
