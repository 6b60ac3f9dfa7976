// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The namespace selector in the header.
import { html, useState } from './preact.js';
import { Dialog, Form, useNamespaces } from './parts.js';
import { namespace } from './route.js';
import { t } from './text.js';

/** No namespace has this id. */
const OTHER = ' ';

/**
 * Users who may read every namespace, but may not list them, can also type one.
 * @param {{onSelect: (id: string) => void}} props
 */
export function NamespaceSelector({ onSelect }) {
  const { ids, isComplete, reload } = useNamespaces();
  const [isTyping, setTyping] = useState(false);
  /** @param {string} id */
  const choose = (id) => {
    setTyping(id === OTHER);
    if (id !== OTHER) onSelect(id);
  };
  const options = [...new Set([...ids, namespace()])].filter(Boolean);
  return html`<select class="namespace" aria-label=${t('Selected namespace')} value=${namespace()}
      onFocus=${reload} onPointerEnter=${reload}
      onChange=${(/** @type {{target: HTMLSelectElement}} */ { target }) => choose(target.value)}>
      <option value="">${t('All namespaces')}</option>
      ${options.map((id) => html`<option key=${id} value=${id}>${id}</option>`)}
      ${!isComplete && html`<option value=${OTHER}>${t('Another namespace…')}</option>`}
    </select>
    ${isTyping && html`<${Dialog} title=${t('Another namespace…')} onClose=${() => setTyping(false)}>
      <${Form} submit=${(/** @type {{id: string}} */ { id }) => choose(id.trim())} button=${t('Show')}>
        <label>${t('ID')}<input name="id" required autofocus /></label>
      <//>
    <//>`}`;
}
