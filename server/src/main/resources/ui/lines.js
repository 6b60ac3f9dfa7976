// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Compares and merges texts line by line, and keeps their line endings.

/** @typedef {{ start: number, end: number, lines: string[] }} Hunk Replaces the old lines from start to before end. */

/** The time of a diff grows with the square of the changed lines. */
const MAX_CHANGED_LINES = 1000;

export const BOM = '\uFEFF';
const MARKERS = ['<<<<<<< draft', '=======', '>>>>>>> published'];

/** The lines with their endings. @param {string} text @returns {string[]} */
export const linesOf = (text) => text.match(/[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g) ?? [];

/** @param {string} line */
export const endingOf = (line) => /\r?\n?$/.exec(line.slice(-2))?.[0] ?? '';

/** The text as the editor holds it: with LF and without a BOM. @param {string} text */
export const normalize = (text) => text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');

/** The kinds of line endings, in order of appearance. @param {string} text */
export const endingsOf = (text) => [...new Set(text.match(/\r\n?|\n/g))];

/** @param {string} ending */
export const endingName = (ending) => ending.replace('\r', 'CR').replace('\n', 'LF');

/** Everything from the first changed line to the last. @param {string[]} before @param {string[]} after */
function oneHunk(before, after) {
  const shorter = Math.min(before.length, after.length);
  let [start, tail] = [0, 0];
  while (start < shorter && before[start] === after[start]) start += 1;
  while (start + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  return { start, end: before.length - tail, lines: after.slice(start, after.length - tail) };
}

/**
 * The changes from one list of lines to another. Too many become one hunk.
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Hunk[]}
 */
export function hunksOf(before, after) {
  if (Math.abs(before.length - after.length) > MAX_CHANGED_LINES) return [oneHunk(before, after)];
  let remaining = MAX_CHANGED_LINES ** 2 / 2 + 4 * (before.length + after.length);
  /** @type {(one: string, other: string) => boolean} */
  const comparator = (one, other) => {
    if (--remaining < 0) throw new RangeError('too many changes');
    return one === other;
  };
  let parts;
  try {
    parts = Reflect.get(globalThis, 'Diff').diffArrays(before, after, { comparator });
  } catch (error) {
    if (remaining >= 0) throw error;
    return [oneHunk(before, after)];
  }
  /** @type {Hunk[]} */
  const hunks = [];
  let at = 0;
  for (const { value, added, removed } of parts) {
    if ((added || removed) && hunks.at(-1)?.end !== at) hunks.push({ start: at, end: at, lines: [] });
    if (added) hunks[hunks.length - 1].lines.push(...value);
    else at += value.length;
    if (removed) hunks[hunks.length - 1].end = at;
  }
  return hunks;
}

/**
 * The text of a range of lines after the hunks within it.
 * @param {string[]} lines
 * @param {Hunk[]} hunks
 */
export function patch(lines, hunks, start = 0, end = lines.length) {
  const patched = hunks.flatMap((hunk, index) => lines.slice(hunks[index - 1]?.end ?? start, hunk.start)
    .concat(hunk.lines));
  return patched.concat(lines.slice(hunks.at(-1)?.end ?? start, end)).join('');
}

/**
 * Gives an edited text the BOM and the line endings of the original. A new line ends like its neighbour.
 * @param {string} edited with LF
 * @param {string} original
 */
export function denormalize(edited, original) {
  const mark = original.startsWith(BOM) ? BOM : '';
  const [first = '\n', ...others] = endingsOf(original);
  if (!others.length) return mark + edited.replaceAll('\n', first);
  const lines = linesOf(original.slice(mark.length));
  const hunks = hunksOf(linesOf(normalize(original)), linesOf(edited)).map((hunk) => ({
    ...hunk,
    lines: hunk.lines.map((line, index) => {
      const neighbour = lines[Math.min(hunk.start + index, hunk.end - 1)] ?? '';
      return line.replace('\n', endingOf(neighbour) || first);
    }),
  }));
  return mark + patch(lines, hunks);
}

/**
 * Neighbours overlap only if both add lines, since their order is then unknown.
 * @param {Hunk} earlier
 * @param {Hunk} later
 */
const overlap = (earlier, later) => later.start < earlier.end
  || (later.start === earlier.end && [earlier, later].every(({ start, end, lines }) => lines.length > end - start));

/**
 * A three-way merge. Overlapping changes are both kept, between conflict markers.
 * @param {string} base
 * @param {string} draft
 * @param {string} published
 */
export function merge(base, draft, published) {
  const ending = endingsOf(published)[0] ?? endingsOf(draft)[0] ?? '\n';
  // The final line break is merged apart. Otherwise appending a line would also change the line before it.
  const texts = [base, draft, published].map((text) => text.replace(/^\uFEFF/, ''));
  const mark = published.startsWith(BOM) ? BOM : '';
  const [baseIsOpen, draftIsOpen, publishedIsOpen] = texts.map((text) => text !== '' && !endingOf(text));
  const [lines, ...sides] = texts.map((text) => linesOf(text).map((line) => (endingOf(line) ? line : line + ending)));
  const changes = sides.map((side) => hunksOf(lines, side));
  /** @type {Hunk[][]} */
  const groups = [];
  for (const hunk of changes.flat().sort((one, other) => one.start - other.start || one.end - other.end)) {
    const last = groups.at(-1);
    if (last?.some((each) => overlap(each, hunk))) last.push(hunk);
    else groups.push([hunk]);
  }
  let conflicts = 0;
  const [opening, middle, closing] = MARKERS.map((marker) => marker + ending);
  const text = mark + patch(lines, groups.map((group) => {
    if (group.length === 1) return group[0];
    const [start, end] = [group[0].start, Math.max(...group.map((hunk) => hunk.end))];
    const [mine, theirs] = changes.map((side) => patch(lines, group.filter((hunk) => side.includes(hunk)), start, end));
    if (mine === theirs) return { start, end, lines: [mine] };
    conflicts += 1;
    return { start, end, lines: [opening, mine, middle, theirs, closing] };
  }));
  const isOpen = draftIsOpen === baseIsOpen ? publishedIsOpen : draftIsOpen;
  return { text: isOpen ? text.slice(0, text.length - endingOf(text).length) : text, conflicts };
}

/** The number of the first line with a conflict marker of {@link merge}, or 0. @param {string} text */
export const markerLine = (text) => normalize(text).split('\n')
  .findIndex((line) => line === MARKERS[0] || line === MARKERS[2]) + 1;
