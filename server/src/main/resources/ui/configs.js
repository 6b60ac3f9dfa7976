// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The list of configurations.
import { html, useEffect, useState } from './preact.js';
import { call, lookUp, useCall } from './api.js';
import { Batch } from './config-batch.js';
import { CopySelected } from './config-compare.js';
import { Export, ExportSelected } from './config-export.js';
import { Import } from './config-import.js';
import { mayWrite, namespacesOf, Outcome, SelectedNamespace } from './config-parts.js';
import { planDeletion } from './config-plans.js';
import { stateColumns, useStates } from './config-states.js';
import { WriteWarnings } from './config-warnings.js';
import { FirstConfig } from './first-steps.js';
import { Action, Dialog, Failure, Form, Table, useFilter } from './parts.js';
import { RunningRollouts } from './rollout.js';
import { configHref, namespace } from './route.js';
import { userName } from './stored-text.js';
import { clock, count, number, t } from './text.js';

/** Config.Export takes no more names than this. */
const PAGE = 100;

/**
 * Asks for a free name and opens its page. The publish there fails if somebody has taken the name meanwhile. An inherited
 * name is free: its page creates an override.
 */
function NewConfig({ onClose }) {
  const submit = async (key) => {
    if (!mayWrite(key)) throw new Error(t('You may not create a configuration with this name, group and namespace.'));
    const { versions = [], grays = [] } = await lookUp('Config/History', { key });
    const own = versions.find((each) => !each.gray);
    if ((own && !own.removed) || grays.length > 0) {
      throw new Error(t('The configuration {0} exists already. Choose another name, or open it from the list.', key.dataId));
    }
    location.hash = configHref(key);
  };
  return html`<${Dialog} title=${t('New configuration')} onClose=${onClose}>
    <${Form} submit=${submit} button=${t('Continue')}>
      <label>${t('Name (data ID)')}<input name="dataId" placeholder="orders.yaml" required /></label>
      <label>${t('Group')}<input name="group" defaultValue="DEFAULT_GROUP" required /></label>
      <${SelectedNamespace} />
    <//><//>`;
}

function DeleteSelected({ configs, onClose }) {
  const tasks = configs.map((config) => ({ key: config.key, plan: () => planDeletion(config) }));
  const namespaces = namespacesOf(configs).join(', ');
  return html`<${Dialog} title=${t('Delete configurations')} namespace=${namespaces} onClose=${onClose}>
    <p>${t('Listeners are notified of the deletion. You can restore it from the history for up to 30 days.')}
      ${' '}${t('If a parent namespace has the same configuration, the listeners get that one.')}</p>
    <${Batch} tasks=${tasks} button=${(changes) => t('Delete {0}', changes)} done=${t('deleted')} />
  <//>`;
}

function Restore({ config: { key }, lastRevision, onDone }) {
  const restore = async () => {
    await call('Config/Rollback', { key, toRevision: lastRevision, expectedRevision: 0, strict: true });
    onDone(t('Restored {0} in {1}.', key.dataId, key.namespace));
  };
  if (!lastRevision) return t('content expired');
  if (!mayWrite(key)) return null;
  return html`<${Action} label=${t('Restore {0}', key.dataId)} namespace=${key.namespace} run=${restore}
    question=${html`${t('Listeners get its last content again.')}
      <${WriteWarnings} write=${{ key, toRevision: lastRevision }} />`}>${t('Restore')}<//>`;
}

/** Marks the first match, which ignores the case of ASCII letters as the server does. */
function marked(line, search) {
  const fold = (text) => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  const start = fold(line).indexOf(fold(search));
  const end = start + search.length;
  return start < 0 ? line : html`${line.slice(0, start)}<mark>${line.slice(start, end)}</mark>${line.slice(end)}`;
}

const columnsOf = ({ text, deleted, namesOnly }, hasStates, onDone) => [
  [t('Name (data ID)'), ({ key, config }) => html`<a href=${key}>${config.key.dataId}</a>
    <span class="meta">${deleted ? config.message : config.description}</span>`],
  text && !namesOnly && [t('Matching line'), ({ line = '', lineNumber }) => lineNumber
    && html`<code class="config-line"><span class="soft">${lineNumber}:</span> ${marked(line, text)}</code>`],
  [t('Group'), ({ config }) => config.key.group],
  !namespace() && [t('Namespace'), ({ config }) => config.key.namespace],
  ...hasStates ? stateColumns : [],
  [deleted ? t('Deleted') : t('Changed'), ({ config }) => clock(config.changedAtMs), '',
    ({ config }) => number(config.changedAtMs)],
  !hasStates && [t('Who'), ({ config }) => userName(config.author) || config.address],
  deleted && ['', (row) => html`<${Restore} ...${row} onDone=${onDone} />`, 'actions'],
].filter(Boolean);

/** One page. A search reads many contents, so it is repeated only when `refresh` changes. */
function List({ query, paging, refresh, openDialog, onDone }) {
  const { scope, text, deleted } = query;
  const { data, error, reload, request } = useCall(...(text
    ? ['Config/Search', query, 'never']
    : [deleted ? 'Config/ListDeleted' : 'Config/List', scope, 'tick']));
  useEffect(() => {
    reload();
  }, [refresh]);
  const found = data?.matches
    ?? (data?.configs ?? []).map((each) => ({ config: each.deletion ?? each, lastRevision: each.lastRevision }));
  const hasStates = !deleted && mayWrite();
  const { fieldsOf, gap } = useStates(hasStates ? found.map((each) => each.config.key) : []);
  const rows = found.map((each) => ({ ...each, ...fieldsOf(each.config.key), key: configHref(each.config.key) }));
  // A disabled button would lose the keyboard focus when the deleted rows disappear.
  const toolbar = (selected) => [
    [t('Export selected'), ExportSelected],
    mayWrite() && [t('Copy selected'), CopySelected],
    mayWrite(scope) && [t('Delete selected'), DeleteSelected],
  ].filter(Boolean).map(([label, Content]) => html`<button type="button" class="config-tool"
    aria-disabled=${!selected.length}
    onClick=${() => selected.length && openDialog({ Content, configs: selected.map((row) => row.config) })}>
    ${label}</button>`);
  const next = data?.nextPageToken;
  const isPaged = Boolean(next || scope.pageToken);
  const isEmpty = data && !rows.length && !isPaged && !text && !deleted && !request.group && !request.dataIdPrefix;
  return html`<${Failure} error=${error} />
    ${gap && html`<p class="warn">${t('The listeners and states are incomplete.')} ${gap}</p>`}
    ${isEmpty && html`<${FirstConfig} />`}
    ${data && html`<${Table} caption=${t('Configurations')} rows=${rows} columns=${columnsOf(query, hasStates, onDone)}
      empty=${isPaged ? t('This page has no match.') : !isEmpty && t('There is no such configuration.')}
      filter=${false} ...${paging(next, request.scope ?? request)} selection=${deleted || isEmpty ? undefined : toolbar} />`}
    ${data?.skippedContents && html`<p class="soft">
      ${t('Encrypted or expired contents that were not searched: {0}', count(data.skippedContents))}</p>`}
    ${text && next && scope.pageSize === PAGE
      && html`<p role="status">${t('The search continues on the next page.')}</p>`}`;
}

function Filters({ filter, onSearch }) {
  const search = filter.get('search');
  const [typed, setTyped] = useState(search);
  useEffect(() => setTyped(search), [search]);
  const onInput = (event) => {
    setTyped(event.target.value);
    if (!event.target.value) filter.set('search')(event);
  };
  const onSubmit = (event) => {
    event.preventDefault();
    filter.set('search')({ target: event.target.elements.search });
    if (typed === search) onSearch();
  };
  const field = (name) => ({ value: filter.get(name), onInput: filter.set(name) });
  const checkBox = (name, label) => html`<label class="inline">
    <input type="checkbox" checked=${filter.get(name) !== ''} onChange=${filter.set(name)} />${label}</label>`;
  return html`<form class="config-form" role="search" onSubmit=${onSubmit}>
    <label class="config-search">${t('Part of a name or content')}
      <input name="search" type="search" maxlength="256" value=${typed} onInput=${onInput} /></label>
    <button>${t('Search')}</button>
    <label>${t('Group')}<input size="12" placeholder=${t('all')} ...${field('group')} /></label>
    <label>${t('Name prefix')}<input size="12" ...${field('name')} /></label>
    ${checkBox('namesOnly', t('Only names'))}${checkBox('deleted', t('Only deleted'))}
  </form>`;
}

export function Configs() {
  const filter = useFilter(PAGE);
  const [dialog, setDialog] = useState(null);
  const [lastAction, setLastAction] = useState({});
  const names = { group: filter.get('group'), dataIdPrefix: filter.get('name') };
  const query = {
    scope: { namespace: namespace(), ...names, pageSize: filter.pageSize, pageToken: filter.after },
    text: filter.get('search'),
    namesOnly: filter.get('namesOnly') !== '',
    deleted: filter.get('deleted') !== '',
  };
  const onDone = (note) => {
    setDialog(null);
    setLastAction({ note });
  };
  const opening = (Content) => () => setDialog({ Content, ...names });
  return html`<div class="head"><h1>${t('Configurations')}</h1>
      ${lastAction.note && html`<${Outcome} key=${lastAction.note}><span class="good">${lastAction.note}</span><//>`}
      <div class="row">
        ${mayWrite(query.scope) && html`
          <button type="button" class="main" onClick=${opening(NewConfig)}>${t('New configuration')}</button>
          <button type="button" onClick=${opening(Import)}>${t('Import')}</button>`}
        <button type="button" onClick=${opening(Export)}>${t('Export')}</button></div></div>
    <${RunningRollouts} namespace=${namespace()} />
    <section class="card">
      <${Filters} filter=${filter} onSearch=${onDone} />
      <${List} query=${query} paging=${filter.paging} refresh=${lastAction} openDialog=${setDialog} onDone=${onDone} />
    </section>
    ${dialog && html`<${dialog.Content} ...${dialog} onClose=${() => onDone()} onDone=${onDone} />`}`;
}
