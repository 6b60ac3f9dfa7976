// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page of one configuration.
import { html } from './preact.js';
import { CompareNamespaces } from './config-compare.js';
import { origin } from './config-conflict.js';
import { Delete } from './config-delete.js';
import { Delivery } from './config-delivery.js';
import { Editor } from './config-editor.js';
import { Grays } from './config-grays.js';
import { History } from './config-history.js';
import { Listeners } from './config-listeners.js';
import { mayConfig } from './config-parts.js';
import { isInherited, isRollout, usePermittedCall, useVersions } from './config-versions.js';
import { Failure } from './parts.js';
import { Rollout } from './rollout.js';
import { configHref } from './route.js';
import { Tabs } from './tabs.js';
import { count, t } from './text.js';

export { keepDraftsOf } from './drafts.js';

/** @import { ConfigState } from './config-versions.js' */

/** @param {{ config: ConfigState }} props */
const Inherited = ({ config: { key, stable } }) => stable.key && isInherited(key, stable) && html`<div class="notice">
  <span>${t('Inherited from {0}. Publishing creates an override in {1}.', stable.key.namespace, key.namespace)}</span>
  <a href=${configHref(stable.key)}>${t('Open it in {0}', stable.key.namespace)}</a></div>`;

/** @param {{ config: ConfigState }} props */
const Overriding = ({ config: { key, overriddenNamespace: namespace } }) => namespace && html`<p class="soft">
  ${t('This overrides the configuration of {0}. Changes there do not apply here.', namespace)}
  ${' '}<a href=${configHref({ ...key, namespace })}>${t('Open it in {0}', namespace)}</a></p>`;

/** @param {{ path: string[] }} props */
export const Config = ({ path: [namespace, group, dataId] }) => (mayConfig('read', { namespace, group, dataId })
  ? html`<${ReadableConfig} configKey=${{ namespace, group, dataId }} />`
  : html`<h1>${dataId}</h1><${Failure} error=${{ message: t('You may not read this configuration.') }} />`);

/** @param {{ configKey: ConfigState['key'] }} props */
function ReadableConfig({ configKey: key }) {
  const { namespace, group, dataId } = key;
  const { state, error, onPublished } = useVersions(key);
  const rollout = usePermittedCall('operate', 'Config/GetRollout', { key });
  // Only operators learn the revision of a rollout.
  const revision = rollout.error?.code === 'not_found' ? '0' : rollout.data?.revision;
  const canary = state?.grays.find((each) => (revision ? each.revision === revision : isRollout(each)));
  const config = state && { ...state, canary, grays: state.grays.filter((each) => each !== canary) };
  const progress = rollout.data && html`<${Rollout} key=${rollout.data.revision} config=${config} ...${rollout} />`;
  // The result of a rollout stays at the top until the next publication, which may be the one that has ended it.
  const isPast = rollout.data?.state !== 'STATE_RUNNING'
    && (rollout.data?.outcome === 'OUTCOME_SUPERSEDED' || !state?.versions.slice(0, 1).some(isRollout));
  const grayCount = config?.grays.length ? ` (${count(config.grays.length)})` : '';
  return html`<div class="head">
      <div class="config-title"><h1>${dataId}</h1>
        <span class="soft">${t('Group {0}, namespace {1}', group, namespace)}
          ${config && config.stable.revision !== '0' && ` · ${origin(config.stable)}`}</span></div>
      ${config && html`<${Delete} config=${config} />`}</div>
    <${Failure} error=${error ?? (rollout.error?.code !== 'not_found' && rollout.error)} />
    ${config && html`<${Inherited} config=${config} /><${Overriding} config=${config} />
      <${Delivery} config=${config} />
      ${!isPast && progress}
      <${Tabs} key="tabs" label=${t('Configuration')} tabs=${[
        ['content', t('Content'), () => html`<${Editor} config=${config} onPublished=${onPublished} />`],
        ['history', t('History'), () => html`<${History} config=${config} />${isPast && progress}`],
        ['listeners', t('Listeners'), () => html`<${Listeners} config=${config} />`],
        ['gray', t('Gray versions') + grayCount, () => html`<${Grays} config=${config} />`],
        ['compare', t('Compare'), () => html`<${CompareNamespaces} configKey=${key} />`],
      ]} />`}`;
}
