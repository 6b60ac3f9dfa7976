// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Takes chosen differences from another namespace into a draft, which the editor then publishes like any other.
import { html, useMemo, useState } from './preact.js';
import { useDraft } from './drafts.js';
import { endingOf, endingsOf, hunksOf, linesOf, patch } from './lines.js';
import { Dialog } from './parts.js';
import { configHref } from './route.js';
import { t } from './text.js';

/** @import { ConfigKey } from './config-versions.js' */
/** @import { Draft } from './drafts.js' */
/** @import { Hunk } from './lines.js' */

/** The key of a line in YAML, JSON, TOML or properties, with its indentation. @param {string} line */
const keyOf = (line) => /^[^:=]*/.exec(line)?.[0] ?? '';

/** Entries with the lines that are indented below them. @param {string[]} lines @returns {string[][]} */
function entriesOf(lines) {
  /** @param {string} line */
  const depth = (line) => line.search(/\S|$/);
  /** @type {string[][]} */
  const entries = [];
  for (const line of lines) {
    const last = entries.at(-1);
    if (last && (depth(line) > depth(last[0]) || /^\s*[\]}]/.test(line))) last.push(line);
    else entries.push([line]);
  }
  return entries;
}

/**
 * Changes in adjacent lines become separate choices. Lines with the same key belong together, and the others in order.
 * @type {(hunk: Hunk, old: string[]) => Hunk[]}
 */
function split(hunk, old) {
  const before = old.slice(hunk.start, hunk.end);
  /** @type {Hunk[]} */
  const parts = [];
  let [start, taken] = [hunk.start, 0];
  /** @type {(removed: number, added: number) => void} */
  const take = (removed, added) => {
    parts.push({ start, end: start + removed, lines: hunk.lines.slice(taken, taken + added) });
    start += removed;
    taken += added;
  };
  for (const other of hunksOf(before.map(keyOf), hunk.lines.map(keyOf))) {
    while (start < hunk.start + other.start) take(1, 1);
    const removed = entriesOf(before.slice(other.start, other.end));
    const added = entriesOf(hunk.lines.slice(taken, taken + other.lines.length));
    for (let i = 0; i < Math.max(removed.length, added.length); i++) take(removed[i]?.length ?? 0, added[i]?.length ?? 0);
  }
  while (start < hunk.end) take(1, 1);
  return parts;
}

/** Every line gets the target's ending, so that no choice joins two lines. @param {Draft} draft */
function differences({ base: { content: before = '' }, content }) {
  const ending = endingsOf(before)[0] ?? endingsOf(content)[0] ?? '\n';
  const lines = linesOf(before).map((line) => (endingOf(line) ? line : line + ending));
  const hunks = hunksOf(lines.map((line) => line.replace(/[\r\n]+$/, '')),
    linesOf(content).map((line) => line.replace(/[\r\n]+$/, '')))
    .flatMap((hunk) => split({ ...hunk, lines: hunk.lines.map((line) => line + ending) }, lines));
  /** @param {Hunk[]} chosen */
  const apply = (chosen) => {
    const text = patch(lines, chosen);
    return endingOf(before || content) ? text : text.slice(0, text.length - endingOf(text).length);
  };
  return { lines, hunks, apply };
}

/** @param {{configKey: ConfigKey, draft: Draft, onClose: () => void}} props */
function Choice({ configKey, draft, onClose }) {
  const { draft: existing, save } = useDraft(configKey);
  const { lines, hunks, apply } = useMemo(() => differences(draft), [draft]);
  /** @type {[Hunk[], (chosen: Hunk[]) => void]} */
  const [chosen, choose] = useState(hunks);
  const open = () => {
    save({ ...draft, content: apply(chosen) });
    location.hash = configHref(configKey, { changes: 'yes' });
  };
  /** @type {(sign: string, some: string[]) => string} */
  const signed = (sign, some) => some.map((line) => `${sign} ${line}`).join('');
  /** @param {Hunk} hunk */
  const row = (hunk) => html`<label><input type="checkbox" checked=${chosen.includes(hunk)} onChange=${() => choose(
    hunks.filter((/** @type {Hunk} */ each) => chosen.includes(each) !== (each === hunk)))} />
    <span class="soft">${t('Line {0}', hunk.start + 1)}</span>
    <code class="difference"><del>${signed('-', lines.slice(hunk.start, hunk.end))}</del><ins>${
    signed('+', hunk.lines)}</ins></code></label>`;
  return html`<${Dialog} title=${t('Draft of {0}', configKey.dataId)} namespace=${configKey.namespace}
      onClose=${onClose}><div class="config-stack">
    <p>${t('Choose the changes to take over. Nothing is published yet: the editor opens with your draft.')}</p>
    ${hunks.length > 1 && html`<label class="inline"><input type="checkbox" checked=${chosen.length === hunks.length}
      onChange=${() => choose(chosen.length === hunks.length ? [] : hunks)} />${t('All changes')}</label>`}
    <div class="config-choices">${hunks.map(row)}</div>
    ${!hunks.length && html`<p class="soft">${t('The contents differ only in their line endings.')}</p>`}
    ${existing && html`<div class="notice">${t('This replaces your earlier draft in {0}.', configKey.namespace)}</div>`}
    <button type="button" class="main confirm" disabled=${!chosen.length} onClick=${open}>${t('Open the draft')}</button>
    </div><//>`;
}

/** @param {{configKey: ConfigKey, draft: Draft}} props The draft has the source's content and the target's base. */
export function OpenAsDraft({ configKey, draft }) {
  const [isOpen, setOpen] = useState(false);
  return html`<p><button type="button" onClick=${() => setOpen(true)}>
      ${t('Open as a draft in {0}', configKey.namespace)}</button>
    ${' '}<span class="soft">${t('Take only some of the changes, or publish them as a canary rollout.')}</span></p>
    ${isOpen && html`<${Choice} configKey=${configKey} draft=${draft} onClose=${() => setOpen(false)} />`}`;
}
