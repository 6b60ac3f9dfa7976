// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Seals a secret for the configuration in the editor.
import { html, useState } from './preact.js';
import { lookUp } from './api.js';
import { nameOf } from './config-parts.js';
import { Action, Dialog, Form } from './parts.js';
import { t } from './text.js';

/**
 * The plain text never enters the draft, which the browser stores.
 * @param {{configKey: import('./config-versions.js').ConfigKey, hasCursor: () => boolean,
 *   onSealed: (sealed: string) => void}} props
 */
export function Seal({ configKey, hasCursor, onSealed }) {
  const [isOpen, setOpen] = useState(false);
  const { namespace } = configKey;
  /** @param {{value: string}} fields */
  const submit = async ({ value }) => {
    const { sealed } = await lookUp('Secrets/Seal', { namespace, config: nameOf(configKey), value });
    setOpen(false);
    onSealed(sealed);
  };
  const open = () => {
    if (!hasCursor()) throw new Error(t('First put the cursor where the value belongs.'));
    setOpen(true);
  };
  return html`<${Action} run=${open}>${t('Seal a value')}<//>
    ${isOpen && html`<${Dialog} title=${t('Seal a value')} namespace=${namespace} onClose=${() => setOpen(false)}>
      <p>${t('The server encrypts the value, and the editor inserts the result at the cursor. It works only in {0}.',
    configKey.dataId)}</p>
      <p class="soft">${t('Before you publish it, give the application the secrets permission in the users file. Without that, it gets the encrypted value.')}</p>
      <${Form} submit=${submit} button=${t('Seal and insert')}>
        <label class="wide">${t('Secret value')}<input name="value" type="password" autocomplete="off" required /></label>
      <//><//>`}`;
}
