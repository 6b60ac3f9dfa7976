// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The diff of two texts.
import { html, useMemo } from './preact.js';
import { BOM, endingName, endingOf, endingsOf, hunksOf, linesOf } from './lines.js';
import { count, t } from './text.js';

const CONTEXT_LINES = 3;

/** @param {string} before @param {string} after */
function describe(before, after) {
  const [lines, next] = [linesOf(before), linesOf(after)];
  const width = String(Math.max(lines.length, next.length)).length;
  const showsEndings = endingsOf(`${before} ${after}`).length > 1;
  const showsFinalBreak = before !== '' && after !== '' && !endingOf(before) !== !endingOf(after);
  /** @type {(some: string[], first: number, sign: string) => string} */
  const numbered = (some, first, sign) => some.map((line, index) => {
    const ending = endingOf(line);
    const note = ending ? showsEndings && endingName(ending) : showsFinalBreak && t('no final line break');
    const text = line.slice(0, line.length - ending.length).replace(BOM, '‹BOM›');
    return `${String(first + index + 1).padStart(width)} ${sign} ${text}${note ? ` ‹${note}›` : ''}\n`;
  }).join('');
  let [added, removed, at] = [0, 0, 0];
  /** @type {(start: number, end: number) => string} */
  const unchanged = (start, end) => numbered(lines.slice(start, end), start + added - removed, ' ');
  /** @type {(end: number, leading: number, trailing: number) => string} */
  const context = (end, leading, trailing) => (end - at <= leading + trailing + 1
    ? unchanged(at, end)
    : `${unchanged(at, at + leading)}…\n${unchanged(end - trailing, end)}`);
  const parts = [];
  for (const hunk of hunksOf(lines, next)) {
    parts.push(context(hunk.start, parts.length ? CONTEXT_LINES : 0, CONTEXT_LINES));
    const old = lines.slice(hunk.start, hunk.end);
    if (old.length) parts.push(html`<del>${numbered(old, hunk.start, '-')}</del>`);
    if (hunk.lines.length) parts.push(html`<ins>${numbered(hunk.lines, hunk.start + added - removed, '+')}</ins>`);
    added += hunk.lines.length;
    removed += old.length;
    at = hunk.end;
  }
  return { parts: [...parts, context(lines.length, CONTEXT_LINES, 0)], added, removed };
}

/**
 * The lines that differ between two texts, with a few lines around them.
 * @param {{ before: string, after: string }} props
 */
export function Difference({ before, after }) {
  const { parts, added, removed } = useMemo(() => describe(before, after), [before, after]);
  if (before === after) return html`<p class="soft">${t('The contents are equal.')}</p>`;
  const summary = t('Lines: {0} added, {1} removed', count(added), count(removed));
  return html`<div class="diff"><small class="soft">${summary}</small>
    <pre class="difference" tabindex="0" role="group" aria-label=${summary}>${parts}</pre></div>`;
}
