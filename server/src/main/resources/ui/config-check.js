// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The result of the server's check of a configuration.
import { html } from './preact.js';
import { fromServer, t } from './text.js';

/** @typedef {Parameters<typeof fromServer>[1]} Coded */
/** @typedef {{ checkedAs?: string, warnings?: string[], codedWarnings?: Coded[], owner?: string }} Check */

/** @param {Check} props */
export const Warnings = ({ warnings = [], codedWarnings = [], owner }) => [
  owner && t('The owner {0} manages this configuration with roster config apply. Make the same change in its files, or the next apply may stop with a conflict.', owner),
  ...warnings.map((each, index) => fromServer(each, codedWarnings[index])),
].filter(Boolean).map((text) => html`<div class="notice" role="status">${text}</div>`);

/** @param {Check} [check] */
export const hasWarnings = (check) => Boolean(check?.owner || check?.warnings?.length);

/** The warnings of the server's check. It also says if there was no check. @param {{ check?: Check }} props */
export const Checked = ({ check = {} }) => html`
  ${!check.checkedAs && html`<p class="soft" role="status">${t('The syntax was not checked.')}</p>`}
  <${Warnings} ...${check} />`;

/** The same with a confirmation of valid syntax. @param {{ check?: Check }} props */
export const Verdict = ({ check }) => html`
  ${check?.checkedAs && html`<p class="good" role="status">${t('The syntax is valid {0}.', check.checkedAs)}</p>`}
  <${Checked} check=${check} />`;

/** The line and the column in an error. @param {Coded} coded */
const placeIn = (coded) => coded?.arguments?.find((/** @type {{code?: string}} */ { code }) => code === 'AT_LINE')
  ?.arguments?.map((/** @type {{text?: string}} */ { text }) => text);

/**
 * A failed check with its place.
 * @param {Error & { coded?: Coded }} error
 */
export function problemOf({ message, coded }) {
  const [line = 0, column = 0] = placeIn(coded) ?? [];
  return { text: fromServer(message, coded), line: Number(line), column: Number(column) };
}
