// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Deletes one configuration.
import { html, useState } from './preact.js';
import { call } from './api.js';
import { mayWrite } from './config-parts.js';
import { ReplaceDialog } from './config-review.js';
import { ownRevision, usePermittedCall } from './config-versions.js';
import { Failure } from './parts.js';
import { href } from './route.js';
import { t } from './text.js';

/** @import { ConfigState } from './config-versions.js' */

/** @param {object} request */
async function remove(request) {
  await call('Config/Delete', request);
  location.hash = href('configs');
}

/** @param {{ config: ConfigState, content: string | null, children: unknown }} props */
const Confirmation = ({ content, children, ...dialog }) => html`<${ReplaceDialog} ...${dialog} run=${remove}
    version=${{ revision: '0', content, removed: true }} button=${t('Delete')}>
  ${children}
  ${dialog.config.grays.length > 0 && html`<div class="notice">${t('This also ends its gray versions.')}</div>`}<//>`;

/** @param {object} props */
const DeleteOwn = (props) => html`<${Confirmation} ...${props} content="">
  <p>${t('Listeners are notified of the deletion. You can restore it from the history for up to 30 days.')}
    ${' '}${t('If a parent namespace has the same configuration, the listeners get that one.')}</p><//>`;

/** @param {{ config: ConfigState, namespace: string }} props */
function DeleteOverride({ namespace, ...dialog }) {
  const key = { ...dialog.config.key, namespace };
  const { data, error, isDenied } = usePermittedCall('read', 'Config/Get', { key, stable: true });
  return html`<${Confirmation} ...${dialog} content=${data ? data.content ?? '' : null} disabled=${!data && !isDenied}>
    <${Failure} error=${error} />
    <div class="notice">${t('Listeners switch to the content of {0}.', namespace)}
      ${isDenied && ` ${t('You may not read it there.')}`}</div><//>`;
}

/** @param {{ config: ConfigState }} props */
export function Delete({ config }) {
  const { key, stable, overriddenNamespace } = config;
  // The dialog keeps its kind if the configuration changes meanwhile.
  const [opened, setOpened] = useState(null);
  const title = t('Delete {0}', key.dataId);
  return html`${mayWrite(key) && ownRevision(key, stable) !== '0' && html`<button type="button" aria-label=${title}
      onClick=${() => setOpened({ namespace: overriddenNamespace })}>${t('Delete')}</button>`}
    ${opened && html`<${opened.namespace ? DeleteOverride : DeleteOwn} ...${opened} config=${config} title=${title}
      onClose=${() => setOpened(null)} />`}`;
}
