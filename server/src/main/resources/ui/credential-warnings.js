// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What a logout or a change of credentials has left valid.
import { html, useEffect, useState } from './preact.js';
import { Dialog } from './parts.js';
import { fromServer, t } from './text.js';

/** @typedef {{text: string, codedText?: unknown}} Warning */

/** @type {Set<(warnings: Warning[]) => void>} */
const views = new Set();

/** @param {{warnings?: Warning[]}} response */
export const showWarnings = ({ warnings = [] }) => views.forEach((show) => show(warnings));

/** The errors of a revocation that is stored, but that a member has not confirmed. */
const UNCONFIRMED = ['REVOCATION_UNCONFIRMED', 'PASSWORD_UNCONFIRMED'];

/**
 * Shows such an error like a warning, because the change was made. Throws any other error again.
 * @param {{message: string, coded?: {code?: string}}} error
 */
export function showUnconfirmed(error) {
  if (!UNCONFIRMED.includes(error.coded?.code ?? '')) throw error;
  showWarnings({ warnings: [{ text: error.message, codedText: error.coded }] });
}

/** It stands outside the pages, because the change may end the user's own login. */
export function CredentialWarnings() {
  const [shown, show] = useState([]);
  useEffect(() => {
    views.add(show);
    return () => views.delete(show);
  }, []);
  /** @type {Warning[]} */
  const warnings = shown;
  if (!warnings.length) return null;
  return html`<${Dialog} title=${t('The change is incomplete')} namespace=${null} onClose=${() => show([])}>
    ${warnings.map((each) => html`<p class="notice" role="alert">${fromServer(each.text, each.codedText)}</p>`)}<//>`;
}
