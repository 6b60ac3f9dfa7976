// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The result of the server's check of a configuration.
import { html } from './preact.js';
import { fromServer, t } from './text.js';

export const Warnings = ({ warnings = [] }) => warnings.map((each) => html`<div class="notice" role="status">${fromServer(each)}</div>`);

/** The warnings of the server's check. It also says if there was no check. */
export const Checked = ({ check = {} }) => html`${!check.checkedAs && html`<p class="soft" role="status">${t('The syntax was not checked.')}</p>`}
  <${Warnings} warnings=${check.warnings} />`;
