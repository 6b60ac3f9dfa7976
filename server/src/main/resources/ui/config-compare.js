// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Compares configurations with those of another namespace, and copies them there.
import { html, useState } from './preact.js';
import { Batch } from './config-batch.js';
import { nameOf, namespacesOf } from './config-parts.js';
import { planCopy } from './config-plans.js';
import { Dialog, Form, NamespaceField } from './parts.js';
import { configHref } from './route.js';
import { t } from './text.js';

/** @typedef {import('./config-parts.js').ConfigKey} ConfigKey */

/** @param {{keys: ConfigKey[], onTarget?: (namespace: string) => void}} props */
function Comparison({ keys, onTarget }) {
  // Round 0 has no preview, and each further one has a new preview.
  const [{ namespace, round }, setState] = useState({ namespace: '', round: 0 });
  /** @param {{target: HTMLInputElement}} event */
  const choose = ({ target }) => {
    setState({ namespace: target.value, round: 0 });
    onTarget?.(target.value);
  };
  const compare = () => {
    const twice = keys.map(nameOf).find((name, index, all) => all.indexOf(name) !== index);
    if (twice) throw new Error(t('{0} is selected in several namespaces. Select one of them.', twice));
    if (keys.every((key) => key.namespace === namespace)) throw new Error(t('Choose another namespace.'));
    setState({ namespace, round: round + 1 });
  };
  const tasks = keys.map((key) => ({ key: { ...key, namespace }, plan: () => planCopy(key, namespace) }));
  /** @param {number} changes */
  const button = (changes) => (keys.length > 1
    ? t('Copy {0} to {1}', changes, namespace)
    : t('Copy to {0}', namespace));
  return html`<${Form} secondary submit=${compare} button=${t('Compare')}>
      <${NamespaceField} label=${t('Target namespace')} value=${namespace} onChange=${choose} />
    <//>
    ${round > 0 && html`<${Batch} key=${round} tasks=${tasks} button=${button} done=${t('copied')} />`}`;
}

/** @param {{configKey: ConfigKey}} props */
export function CompareNamespaces({ configKey }) {
  return html`<section class="card"><h2>${t('Compare with another namespace')}</h2>
    <p class="soft">${t('The source is the published content in {0}, not a draft.', configKey.namespace)}</p>
    <${Comparison} key=${configHref(configKey)} keys=${[configKey]} />
  </section>`;
}

/** @param {{configs: import('./config-parts.js').Configuration[], onClose: () => void}} props */
export function CopySelected({ configs, onClose }) {
  const [target, setTarget] = useState('');
  const route = `${namespacesOf(configs).join(', ')} → ${target || '…'}`;
  return html`<${Dialog} wide title=${t('Copy to another namespace')} namespace=${route} onClose=${onClose}>
    <${Comparison} keys=${configs.map(({ key }) => key)} onTarget=${setTarget} />
  <//>`;
}
