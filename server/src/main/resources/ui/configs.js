// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Pages about configurations.
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { Checked, Warnings } from './config-check.js';
import { Action, Dialog, Failure, Form, NamespaceField, Pages, Table, useFilter } from './parts.js';
import { RunningRollouts } from './rollout.js';
import { clock, fromServer, t } from './text.js';

export { Config, keepDraftsOf } from './config.js';

const PAGE = 100;

const pathOf = ({ namespace, group, dataId }) => `#/config/${[namespace, group, dataId].map(encodeURIComponent).join('/')}`;

/** Asks for the name of a configuration and opens its page, where it can be published. */
function NewConfig({ onClose }) {
  const submit = async (key) => {
    location.hash = pathOf(key);
  };
  return html`<${Dialog} title=${t('New configuration')} onClose=${onClose}>
    <${Form} submit=${submit} button=${t('Continue')}>
      <label>${t('Name')}<input name="dataId" placeholder="orders.yaml" required /></label>
      <label>${t('Group')}<input name="group" defaultValue="DEFAULT_GROUP" required /></label>
      <${NamespaceField} />
    <//><//>`;
}

const effects = {
  EFFECT_ADDED: t('added'),
  EFFECT_REPLACED: t('replaced'),
  EFFECT_SKIPPED: t('exists already, skipped'),
  EFFECT_UNCHANGED: t('unchanged'),
};

/** The content of a file in base64. */
const read = (file) => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve(reader.result.slice(reader.result.indexOf(',') + 1));
  reader.onerror = () => reject(reader.error);
  reader.readAsDataURL(file);
});

function Import({ onClose }) {
  const [preview, setPreview] = useState(null);
  const submit = async ({ file, ...fields }) => {
    const request = { archive: await read(file), ...fields, strict: true };
    setPreview({ request, result: await call('Config/Import', { ...request, checkOnly: true }) });
  };
  const force = preview?.result.configs.some((each) => each.problem);
  const publish = async () => {
    await call('Config/Import', { ...preview.request, force });
    onClose();
  };
  const rows = (preview?.result.configs ?? []).map((each) => ({ ...each, key: each.key.dataId, group: each.key.group }));
  return html`<${Dialog} title=${t('Import configurations')} onClose=${onClose}>
    <p class="soft">${t('The file is an export of this console or of Nacos, or a MySQL dump of Nacos. All its configurations are published together, or none.')}</p>
    <div onInput=${() => setPreview(null)}><${Form} submit=${submit} button=${t('Preview')}>
      <label>${t('File')}<input name="file" type="file" accept=".zip,.sql" required /></label>
      <${NamespaceField} />
      <label>${t('Group')}<input name="group" placeholder=${t('automatic')} /></label>
      <label>${t('Source namespace of a dump')}<input name="sourceNamespace" placeholder=${t('automatic')} /></label>
      <label>${t('Existing configurations')}<select name="existing">
        <option value="EXISTING_CONFIGS_REFUSE">${t('reject the import')}</option>
        <option value="EXISTING_CONFIGS_SKIP">${t('skip them')}</option>
        <option value="EXISTING_CONFIGS_REPLACE">${t('replace them')}</option></select></label>
    <//></div>
    ${preview && html`<${Table} caption=${t('Preview')} rows=${rows} empty="" columns=${[
      [t('Configuration'), (row) => row.key],
      [t('Group'), (row) => row.group],
      [t('Effect'), (row) => effects[row.effect]],
      [t('Problem'), (row) => html`<span class="bad">${row.problem && fromServer(row.problem)}</span><${Checked} check=${row.check} />`],
    ]} />
      <${Warnings} warnings=${preview.result.warnings} />
      ${(preview.result.leftOut ?? []).map((entry) => html`<p class="soft">${t('Left out: {0}', entry)}</p>`)}
      ${preview.result.refused
        ? html`<p class="bad" role="status">${t('Some exist already, so nothing would be published.')}</p>`
        : html`<${Action} main=${!force} run=${publish}>${force ? t('Publish anyway') : t('Import')}<//>`}`}
  <//>`;
}

/** Lets the browser save a file. */
function save(base64, name) {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([bytes], { type: 'application/zip' }));
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

function ExistingConfigs({ request, pages }) {
  const { data, error } = useCall('Config/List', request, 'tick');
  const rows = (data?.configs ?? []).map((each) => ({ ...each, id: each.key, key: pathOf(each.key) }));
  return html`<${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Configurations')} rows=${rows} empty=${t('There is no such configuration.')} columns=${[
      [t('Configuration'), (row) => html`<a href=${row.key}>${row.id.dataId}</a><span class="meta">${row.description}</span>`],
      [t('Group'), (row) => row.id.group],
      [t('Namespace'), (row) => row.id.namespace],
      [t('Type'), (row) => row.type],
      [t('Changed'), (row) => clock(row.changedAtMs)],
      [t('Who'), (row) => row.author || row.address],
    ]} />`}
    <${Pages} ...${pages(data?.nextPageToken)} />`;
}

function DeletedConfigs({ request, pages }) {
  const { data, error, reload } = useCall('Config/ListDeleted', request, 'tick');
  const restore = (row) => () => call('Config/Rollback', { key: row.id, toRevision: row.lastRevision, expectedRevision: 0 }).then(reload);
  const rows = (data?.configs ?? []).map(({ deletion, lastRevision }) => ({ ...deletion, lastRevision, id: deletion.key, key: pathOf(deletion.key) }));
  return html`<${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Configurations')} rows=${rows} empty=${t('There is no such configuration.')} columns=${[
      [t('Configuration'), (row) => html`<a href=${row.key}>${row.id.dataId}</a><span class="meta">${row.message}</span>`],
      [t('Group'), (row) => row.id.group],
      [t('Namespace'), (row) => row.id.namespace],
      [t('Deleted'), (row) => clock(row.changedAtMs)],
      [t('Who'), (row) => row.author || row.address],
      ['', (row) => (row.lastRevision
        ? html`<${Action} label=${t('Restore {0}', row.id.dataId)} question=${t('Listeners get its last content again.')} run=${restore(row)}>${t('Restore')}<//>`
        : t('content expired')), 'actions'],
    ]} />`}
    <${Pages} ...${pages(data?.nextPageToken)} />`;
}

export function Configs() {
  const filter = useFilter();
  const selection = { namespace: filter.get('namespace'), group: filter.get('group'), dataIdPrefix: filter.get('name') };
  const [dialog, setDialog] = useState(null);
  const download = async () => {
    const { archive } = await call('Config/Export', selection);
    if (!archive) throw new Error(t('There is no such configuration.'));
    save(archive, `roster-configs-${selection.namespace || 'public'}.zip`);
  };
  return html`<div class="head"><h1>${t('Configurations')}</h1>
      <div class="row"><button type="button" class="main" onClick=${() => setDialog({ Content: NewConfig })}>${t('New configuration')}</button>
        <button type="button" onClick=${() => setDialog({ Content: Import })}>${t('Import')}</button>
        <${Action} run=${download}>${t('Export')}<//></div></div>
    <${RunningRollouts} namespace=${selection.namespace} pathOf=${pathOf} />
    <section class="card">
      <div class="row">
        <label>${t('Name prefix')}<input type="search" value=${selection.dataIdPrefix} onInput=${filter.set('name')} /></label>
        <${NamespaceField} value=${selection.namespace} onChange=${filter.set('namespace')} />
        <label>${t('Group')}<input value=${selection.group} placeholder=${t('all')} onInput=${filter.set('group')} /></label>
        <label class="inline"><input type="checkbox" checked=${filter.get('deleted') !== ''} onChange=${filter.set('deleted')} />${t('Only deleted')}</label>
      </div>
      <${filter.get('deleted') ? DeletedConfigs : ExistingConfigs} request=${{ ...selection, pageSize: PAGE, pageToken: filter.after }} pages=${filter.pages} />
    </section>
    ${dialog && html`<${dialog.Content} onClose=${() => setDialog(null)} />`}`;
}
