// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page about namespaces.
import { html, useEffect, useRef, useState } from './preact.js';
import { call, incomplete, useCall } from './api.js';
import { Action, Dialog, Failure, Form, Scope, Table } from './parts.js';
import { href } from './route.js';
import { count, t } from './text.js';

/** @typedef {{id: string, name?: string, description?: string, parent?: string}} Namespace */
/** @typedef {{app?: string, host?: string, user?: string, service?: string, config?: string, server?: string}} Client */
/** @template Row @typedef {[string, (row: Row) => unknown, string?]} Column */

/**
 * Shows the clients of a namespace before it can be deleted.
 *
 * @param {{id: string, remove: () => Promise<void>, onClose: () => void}} props
 */
function DeleteNamespace({ id, remove, onClose }) {
  const { data, error } = useCall('Operator/GetNamespaceUse', { id }, 'never');
  /** @type {Client[]} */
  const clients = data?.clients ?? [];
  const rows = clients.map((each) => ({ ...each, key: JSON.stringify(each) }));
  const isUnused = data && !rows.length && !data.problem;
  /** @type {Column<Client>[]} */
  const columns = [
    [t('Application'), (row) => row.app],
    [t('Address'), (row) => row.host],
    [t('User'), (row) => row.user],
    [t('Service'), (row) => row.service],
    [t('Configuration'), (row) => row.config],
    [t('Server'), (row) => row.server ?? t('this server')],
  ];
  return html`<${Dialog} title=${t('Delete {0}', id)} namespace=${id} onClose=${onClose}>
    <${Failure} error=${error ?? incomplete(data)} />
    ${isUnused && html`<p>${t('No client subscribes or listens in this namespace.')}</p>`}
    ${rows.length > 0 && html`<p>${t('Clients that use this namespace: {0}. They lose everything that it inherits.', count(rows.length + (data.omitted ?? 0)))}</p>
      <${Table} caption=${t('Clients')} rows=${rows} truncated=${data.omitted > 0} empty="" columns=${columns} />`}
    ${(data || error) && html`<${Action} confirms main=${isUnused} run=${() => remove().then(onClose)}>${isUnused ? t('Delete') : t('Delete anyway')}<//>`}
  <//>`;
}

/**
 * The request that creates a namespace or, with `given`, changes the fields that differ from it.
 *
 * @param {Namespace} typed
 * @param {Namespace | undefined} given
 */
function request({ id, ...fields }, given) {
  /** @type {Record<string, string>} */
  const before = given ?? {};
  const changed = Object.entries(fields).filter(([field, value]) => value !== (before[field] ?? ''));
  const namespace = { id, ...Object.fromEntries(changed) };
  return given ? { namespace, expected: given } : { namespace, createOnly: true };
}

/**
 * Creates a namespace, or changes the given one.
 *
 * @param {{given?: Namespace, ids: string[], reload: () => void, onDone: () => void}} props
 */
function NamespaceForm({ given, ids, reload, onDone }) {
  const name = useRef();
  const [parent, setParent] = useState(given?.parent ?? '');
  useEffect(() => {
    if (given) name.current.focus();
  }, []);
  /** @param {Namespace} typed */
  const save = async (typed) => {
    // After a conflict, the list shows what has changed, and Edit starts from that.
    await call('Operator/SetNamespace', request(typed, given)).finally(reload);
    onDone();
  };
  /** @param {{target: HTMLSelectElement}} event */
  const chooseParent = ({ target }) => setParent(target.value);
  const parents = [...new Set([...ids, parent])].filter((id) => id && id !== given?.id);
  return html`<section class="card"><div class="head"><h2>${given ? t('Edit {0}', given.id) : t('New namespace')}</h2>
      ${given && html`<button type="button" onClick=${onDone}>${t('Cancel')}</button>`}</div>
    <${Form} submit=${save} button=${t('Save')}>
      <label>${t('ID')}<input name="id" defaultValue=${given?.id} readonly=${Boolean(given)} required maxlength="64" /></label>
      <label>${t('Name')}<input name="name" defaultValue=${given?.name} ref=${name} /></label>
      <label>${t('Description')}<input name="description" defaultValue=${given?.description} /></label>
      <label>${t('Inherits from')}<select name="parent" value=${parent} onInput=${chooseParent}>
        <option value="">${t('no parent')}</option>
        ${parents.map((id) => html`<option key=${id} value=${id}>${id}</option>`)}</select></label>
    <//></section>`;
}

export function Namespaces() {
  const [deleting, setDeleting] = useState(null);
  // Each new key gives a fresh form.
  const [form, setForm] = useState({ key: 0, given: undefined });
  const { data, error, reload } = useCall('Operator/ListNamespaces', {}, 'tick');
  /** @type {Namespace[]} */
  const namespaces = data?.namespaces ?? [];
  /** @param {string | null} id null for a new namespace */
  const fill = (id) => setForm({ key: form.key + 1, given: namespaces.find((each) => each.id === id) });
  const remove = async () => {
    await call('Operator/DeleteNamespace', { id: deleting });
    reload();
  };
  /** @param {Namespace} namespace */
  const actions = ({ id }) => id !== 'public' && html`
    <button type="button" aria-label=${t('Edit {0}', id)} onClick=${() => fill(id)}>${t('Edit')}</button>
    ${' '}<button type="button" aria-label=${t('Delete {0}', id)} onClick=${() => setDeleting(id)}>${t('Delete')}</button>`;
  const rows = namespaces.map((each) => ({ ...each, key: each.id }));
  /** @type {Column<Namespace>[]} */
  const columns = [
    [t('ID'), (row) => html`<a href=${href('services', { namespace: row.id })}>${row.id}</a>`],
    [t('Name'), (row) => row.name],
    [t('Description'), (row) => row.description],
    [t('Inherits from'), (row) => row.parent],
    ['', actions, 'actions'],
  ];
  return html`<div class="head"><h1>${t('Namespaces')}</h1><${Scope} namespace=${null} /></div><section class="card"><${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Namespaces')} rows=${rows} empty="" columns=${columns} />`}
    ${deleting && html`<${DeleteNamespace} id=${deleting} remove=${remove} onClose=${() => setDeleting(null)} />`}</section>
    <${NamespaceForm} key=${form.key} given=${form.given} ids=${namespaces.map((each) => each.id)} reload=${reload} onDone=${() => fill(null)} />`;
}
