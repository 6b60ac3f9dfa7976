// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The diff of two texts.
import { html } from './preact.js';
import { t } from './text.js';

/** The lines that differ between two texts, with a few lines around them. */
export function Difference({ before, after }) {
  const shorten = (lines) => (lines.length > 7 ? [...lines.slice(0, 3), '…', ...lines.slice(-3)] : lines);
  const parts = window.Diff.diffLines(before, after);
  if (before === after) return html`<p class="soft">${t('The contents are equal.')}</p>`;
  return html`<pre class="difference">${parts.map(({ value, added, removed }) => {
    const lines = value.replace(/\n$/, '').split('\n');
    if (added) return html`<ins>${lines.map((line) => `+ ${line}\n`)}</ins>`;
    if (removed) return html`<del>${lines.map((line) => `- ${line}\n`)}</del>`;
    return shorten(lines).map((line) => `  ${line}\n`);
  })}</pre>`;
}
