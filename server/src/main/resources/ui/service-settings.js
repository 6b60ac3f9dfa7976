// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The settings of a service. Each edit keeps the value that it replaces, so a concurrent change is found.
import { html, useRef, useState } from './preact.js';
import { call } from './api.js';
import { AffectedConsumers } from './consumers.js';
import { Dialog, Form } from './parts.js';
import { href } from './route.js';
import { number, t } from './text.js';

/**
 * @typedef {{ service: import('./claims.js').Service, instances?: number, protectionThreshold?: number,
 *   settingsRevision?: string, declaration?: { metadata?: Record<string, string> } }} Summary
 * @typedef {Record<string, { from: string, to: string }>} Edits
 */

/** Key, label and attributes. All but the threshold are entries of the metadata. @type {[string, string, object][]} */
const fields = [
  ['threshold', t('Protection threshold'), { type: 'number', min: 0, max: 1, step: 'any', required: true }],
  ['roster.slow-start', t('Slow start duration'), { placeholder: '60s' }],
  ['roster.same-zone', t('Zone-aware routing: minimum healthy instances per zone'), { placeholder: '2' }],
  ['roster.addresses', t('Address rules'), { placeholder: '172.17.0.0/16=connection' }],
];

/** @param {Summary} summary @param {string} key */
const valueIn = (summary, key) =>
  (key === 'threshold' ? String(summary.protectionThreshold ?? 0) : summary.declaration?.metadata?.[key] ?? '');

/**
 * Changes settings, unless the summary is outdated. An empty value ends its rule.
 * @param {Summary} summary @param {import('./claims.js').Fields} values @returns {Promise<Summary>}
 */
export function saveSettings({ service, settingsRevision }, { threshold, ...rules }) {
  return call('Operator/SetService', {
    service,
    protectionThreshold: threshold ? Number(threshold) : undefined,
    rules: Object.fromEntries(Object.entries(rules).map(([key, value]) => [key, value || 'off'])),
    expectedRevision: settingsRevision ?? 0,
  });
}

/** @param {{ summary: Summary }} props */
function Deletion({ summary: { service, settingsRevision } }) {
  const [request, setRequest] = useState(null);
  const ask = () => setRequest({ service, expectedRevision: settingsRevision ?? 0 });
  const remove = async () => {
    await call('Operator/DeleteService', request);
    location.hash = href('services');
  };
  const title = t('Delete {0}', service.name);
  return html`<div><button type="button" onClick=${ask}>${title}</button></div>
    ${request && html`<${Dialog} title=${title} namespace=${service.namespace} onClose=${() => setRequest(null)}>
      <${AffectedConsumers} service=${service} /><${Form} submit=${remove} button=${t('Delete')} /><//>`}`;
}

/**
 * @param {{ title: string, attributes: object, stored: string, edit?: Edits[string],
 *   onEdit: (edit: Edits[string]) => void }} props
 */
function Field({ title, attributes, stored, edit, onEdit }) {
  const input = useRef();
  /** @param {string} to */
  const resolve = (to) => () => {
    onEdit({ from: stored, to });
    input.current.focus();
  };
  return html`<label>${title}<input ref=${input} ...${attributes} value=${edit?.to ?? stored}
      onInput=${() => onEdit({ from: edit?.from ?? stored, to: input.current.value })} /></label>
    ${edit && ![edit.from, edit.to].includes(stored) && html`<div class="notice" role="alert">
      ${t('Someone else has changed this from "{0}" to "{1}".', edit.from, stored)}
      <span class="row"><button type="button" onClick=${resolve(stored)}>${t('Use their value')}</button>
        <button type="button" onClick=${resolve(edit.to)}>${t('Keep my value')}</button></span></div>`}`;
}

/** @param {{ summary: Summary, reload: () => void }} props */
export function ServiceSettings({ summary, reload }) {
  /** @type {[Edits, (next: (edits: Edits) => Edits) => void]} */
  const [edits, setEdits] = useState({});
  const [saved, setSaved] = useState(null);
  // The next read may reach a member that does not have the write yet.
  const latest = number(saved?.settingsRevision) > number(summary.settingsRevision) ? saved : summary;
  const edited = Object.entries(edits);
  /** @type {(key: string) => (edit: Edits[string]) => void} */
  const onEdit = (key) => (edit) => setEdits((before) =>
    Object.fromEntries(Object.entries({ ...before, [key]: edit }).filter(([, { from, to }]) => from !== to)));
  const save = async () => {
    if (!edited.length) return;
    if (edited.some(([key, { from, to }]) => ![from, to].includes(valueIn(latest, key)))) {
      throw new Error(t('Nothing was saved. Choose between their value and yours first.'));
    }
    setSaved(await saveSettings(latest, Object.fromEntries(edited.map(([key, { to }]) => [key, to]))).finally(reload));
    setEdits((now) => Object.fromEntries(Object.entries(now).filter(([key, edit]) => edit !== edits[key])));
  };
  return html`<section class="card spaced service-settings">
    <${Form} submit=${save} button=${t('Save')}>${fields.map(([key, title, attributes]) => html`
      <${Field} title=${title} attributes=${{ ...attributes, name: key }} stored=${valueIn(latest, key)} edit=${edits[key]}
        onEdit=${onEdit(key)} />`)}<//>
    ${saved && number(saved.settingsRevision) === number(latest.settingsRevision) && !edited.length && html`<div class="good" role="status">${t('The settings are saved.')}</div>`}
    ${summary.declaration && !summary.instances && html`<${Deletion} summary=${latest} />`}</section>`;
}
