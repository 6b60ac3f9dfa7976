// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The dialogs that export configurations. The format of Nacos has one namespace in a file.
import { html } from './preact.js';
import { call } from './api.js';
import { nameOf, namespacesOf, SelectedNamespace } from './config-parts.js';
import { Action, Dialog, Form } from './parts.js';
import { t } from './text.js';

/**
 * Lets the browser save an export, and returns a note about it.
 * @param {{namespace: string, names?: string[]}} request
 */
async function download(request) {
  const { archive, configs } = await call('Config/Export', request);
  if (!archive) throw new Error(t('There is no such configuration.'));
  const bytes = Uint8Array.from(atob(archive), (character) => character.charCodeAt(0));
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([bytes], { type: 'application/zip' }));
  link.download = `roster-configs-${request.namespace}.zip`;
  link.click();
  URL.revokeObjectURL(link.href);
  return t('Exported from {0}: {1}.', request.namespace, configs);
}

/** @param {{group: string, dataIdPrefix: string, onClose: () => void, onDone: (note: string) => void}} props */
export function Export({ group, dataIdPrefix, onClose, onDone }) {
  /** @param {{namespace: string}} fields */
  const submit = (fields) => download(fields).then(onDone);
  return html`<${Dialog} title=${t('Export configurations')} onClose=${onClose}>
    <p class="soft">${t('An export file holds only one namespace.')} ${t('To export search results, select their rows.')}</p>
    <${Form} submit=${submit} button=${t('Export')}>
      <${SelectedNamespace} />
      <label>${t('Group')}<input name="group" defaultValue=${group} placeholder=${t('all')} /></label>
      <label>${t('Name prefix')}<input name="dataIdPrefix" defaultValue=${dataIdPrefix} /></label>
    <//>
  <//>`;
}

/** @param {{configs: import('./config-parts.js').Configuration[], onClose: () => void}} props */
export function ExportSelected({ configs, onClose }) {
  const namespaces = namespacesOf(configs);
  /** @param {string} namespace */
  const namesIn = (namespace) => configs.filter(({ key }) => key.namespace === namespace).map(({ key }) => nameOf(key));
  return html`<${Dialog} title=${t('Export configurations')} namespace=${namespaces.join(', ')} onClose=${onClose}>
    ${namespaces.length > 1 && html`<p class="soft">${t('An export file holds only one namespace.')}</p>`}
    <div class="row">${namespaces.map((namespace) => html`<${Action} main confirms=${namespaces.length === 1}
      run=${() => download({ namespace, names: namesIn(namespace) })}>${t('Export from {0}', namespace)}<//>`)}</div>
    <ul class="plain config-exported">${namespaces.map((namespace) => html`<li>
      <strong>${namespace}</strong><div>${namesIn(namespace).join(', ')}</div></li>`)}</ul>
  <//>`;
}
