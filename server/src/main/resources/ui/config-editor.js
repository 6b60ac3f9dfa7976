// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The tab that edits a configuration.
import { html, useEffect, useMemo, useRef, useState } from './preact.js';
import { call } from './api.js';
import { CodeEditor } from './code-editor.js';
import { problemOf, Verdict } from './config-check.js';
import { Conflict } from './config-conflict.js';
import { mayWrite } from './config-parts.js';
import { contentRequest, PublishDialog } from './config-publish.js';
import { Seal } from './config-seal.js';
import { chosenType } from './config-versions.js';
import { Difference } from './difference.js';
import { useDraft } from './drafts.js';
import { markerLine } from './lines.js';
import { Action } from './parts.js';
import { parameters } from './route.js';
import { number, t } from './text.js';

/** @import { ConfigKey, ConfigState, Version } from './config-versions.js' */
/** @import { Draft } from './drafts.js' */

const TYPES = ['text', 'yaml', 'json', 'properties', 'toml', 'xml', 'html'];
const CHECK_DELAY_MS = 700;

/** Larger contents are checked only on request. */
const MAX_LIVE_CHECK_LENGTH = 200_000;

/**
 * The server's check of the present text. It runs by itself when the user stops typing.
 * @param {ConfigKey} key
 * @param {Draft} draft
 */
function useCheck(key, draft) {
  const { content, type, base } = draft;
  const [result, setResult] = useState({});
  const request = useMemo(() => ({ ...contentRequest(key, draft), checkOnly: true }), [content, type, base.revision]);
  const latest = useRef();
  latest.current = request;
  const run = () => call('Config/Publish', request)
    .then(({ check = {} }) => ({ check }), (error) => ({ problem: problemOf(error), code: error.code }))
    .then((found) => latest.current === request && setResult({ ...found, request }));
  useEffect(() => {
    const isDue = mayWrite(key) && content !== base.content && content.trim() && content.length <= MAX_LIVE_CHECK_LENGTH;
    const timer = isDue && result.code !== 'permission_denied' ? setTimeout(run, CHECK_DELAY_MS) : undefined;
    return () => clearTimeout(timer);
  }, [request]);
  return { ...(result.request === request && result), run };
}

/** The first conflict marker that a merge has left. @param {Draft} draft */
function unresolved({ content, base }) {
  const line = markerLine(base.content ?? '') ? 0 : markerLine(content);
  return line ? { line, column: 1, text: t('Keep the right lines and remove the conflict markers.') } : undefined;
}

/** @param {{ config: ConfigState, onPublished: (version: Version) => void }} props */
export function Editor({ config, onPublished }) {
  const { key, stable } = config;
  const { draft, save, finish, isStored } = useDraft(key);
  const shown = draft ?? { base: stable, content: stable.content ?? '', type: chosenType(stable) };
  const [reviewed, setReviewed] = useState(null);
  const [isComparing, setComparing] = useState(parameters().has('changes'));
  const controls = useRef({}).current;
  const card = useRef();
  const [note, setNote] = useState('');
  const { check, problem, run } = useCheck(key, shown);
  const marker = useMemo(() => unresolved(shown), [shown.content]);
  /** @param {Draft} edited */
  const isPublished = (edited) => edited.content === stable.content
    && [chosenType(stable), chosenType(edited.base)].includes(edited.type);
  /** @param {Partial<Draft>} change */
  const edit = (change) => {
    const next = { ...shown, ...change };
    setNote('');
    save(isPublished(next) ? null : next);
  };
  // The draft outlives the start of a canary or a gray release, so that a rollback does not lose it.
  useEffect(() => {
    if (draft && number(stable.revision) > number(draft.base.revision) && isPublished(draft)) save(null);
  }, [stable.revision, draft === undefined]);
  /** @type {(outcome: string, revision?: string) => void} */
  const onDone = (outcome, revision) => {
    if (revision) {
      const { content, type, encryptedDataKey } = contentRequest(key, reviewed);
      onPublished({ key, revision, content, type, encryptedDataKey, changedAtMs: String(Date.now()) });
      finish(reviewed);
    }
    setNote(outcome);
    // The listeners' results and the rollout are above the editor. The closing dialog first returns the focus.
    setTimeout(() => window.scrollTo(0, 0));
  };
  /** The buttons of the conflict vanish, so the focus moves to the text. @param {Draft} resolved */
  const onResolved = (resolved) => {
    edit(resolved);
    card.current.querySelector('textarea')?.focus();
  };
  if (draft === undefined) return null;
  const isReadOnly = !mayWrite(key);
  const hasConflict = shown.base.revision !== stable.revision;
  const onType = (/** @type {{ target: HTMLSelectElement }} */ { target }) => edit({ type: target.value });
  return html`<section class="card config-stack config-editor" ref=${card}>
    ${hasConflict && html`<${Conflict} draft=${shown} stable=${stable} onResolved=${onResolved} />`}
    ${!isStored && html`<div class="notice" role="alert">
      ${t('The browser cannot store this draft. It is lost if you reload or close the page.')}</div>`}
    <div class="head">
      <div class="row config-tools">
        <span class="config-editing"><span class="soft">${key.namespace}/</span><strong>${key.dataId}</strong></span>
        <label class="inline">${t('Type')}<select value=${shown.type}
          disabled=${isReadOnly} onChange=${onType}>
          ${[...new Set([chosenType(shown.base), ...TYPES, shown.type])].map((each) => (
            html`<option value=${each}>${each || t('automatic')}</option>`))}</select></label>
        <span class=${note ? 'good' : 'soft'} role="status">
          ${isReadOnly && `${t('You may only read this configuration.')} `}
          ${note || (draft && t('This is your draft. It is not the stable version yet.'))}</span></div>
      ${(draft || !isReadOnly) && html`<div class="row">
        <${Action} disabled=${!draft} question=${t('Your unpublished changes are lost.')} run=${() => save(null)}>
          ${t('Discard')}<//>
        ${!isReadOnly && !shown.base.encryptedDataKey
          && html`<${Seal} configKey=${key} hasCursor=${() => controls.hasCursor()} onSealed=${(/** @type {string} */ sealed) => controls.insert(sealed)} />`}
        ${!isReadOnly && html`<${Action} run=${run}>${t('Check')}<//>`}
        <button type="button" aria-expanded=${isComparing} onClick=${() => setComparing(!isComparing)}>
          ${t('Changes')}</button>
        <button type="button" class=${config.canary ? '' : 'main'}
          disabled=${isReadOnly || hasConflict || Boolean(marker)}
          onClick=${() => setReviewed(shown)}>${t('Publish')}</button></div>`}</div>
    ${config.canary && !isReadOnly
      && html`<p class="warn">${t('A rollout is running. Publishing a draft all at once ends it.')}</p>`}
    <div class="side-by-side">
      <${CodeEditor} value=${shown.content} syntax=${shown.type || key.dataId.split('.').pop()} readOnly=${isReadOnly}
        controls=${controls}
        problem=${marker ?? problem} onChange=${(/** @type {string} */ content) => edit({ content })} />
      ${isComparing && html`<${Difference} before=${shown.base.content} after=${shown.content} />`}</div>
    ${check && !marker && html`<div class="config-stack config-verdict"><${Verdict} check=${check} /></div>`}
    ${reviewed && html`<${PublishDialog} config=${config} draft=${reviewed} onDone=${onDone}
      onClose=${() => setReviewed(null)} />`}</section>`;
}
