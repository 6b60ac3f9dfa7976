// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What all forms and action buttons share: they act once, and explain an error in the words of the form.
import { useRef, useState } from './preact.js';
import { fromServer, t } from './text.js';

/** @typedef {{ code?: string, text?: string, arguments?: Coded[] }} Coded */
/** @typedef {{ code?: string, message: string, coded?: Coded }} Rejection */

// The second click of a double click would repeat a quick action, or confirm a question that has just appeared.
addEventListener('click', (event) => {
  const button = event.target instanceof Element && event.target.closest('form button:not([type=button]), .confirm, .action');
  if (!button || event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}, true);

/**
 * `run` ignores a call while its last action is running.
 * @returns {{ isRunning?: boolean, error?: Rejection, run: (action: () => unknown) => Promise<void> }}
 */
export function useSubmission() {
  const [state, setState] = useState({});
  const isRunning = useRef(false);
  /** @param {() => unknown} action */
  const run = async (action) => {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ isRunning: true });
    try {
      await action();
      setState({});
    } catch (error) {
      setState({ error });
    } finally {
      isRunning.current = false;
    }
  };
  return { ...state, run };
}

/** The last part of a field of the API, such as data_id in key.data_id, or a key in brackets. */
const FIELD = /^(?:[a-z_]+(?:\[\d+])?\.)*([a-z_]+)(?:\[(.*)])?$/;

/**
 * The label of the control for a field of the API, or else its name in words.
 * @param {string} name @param {string | undefined} key @param {Element | null | undefined} place
 */
function labelOf(name, key, place) {
  const names = [key, name.replace(/_(.)/g, (all, letter) => letter.toUpperCase())];
  const controls = [...(place?.closest('dialog') ?? place)?.querySelectorAll('label > [name]') ?? []];
  const control = controls.find((each) => names.includes(each.getAttribute('name') ?? '')
    || each.getAttribute('data-fields')?.split(' ').includes(name));
  return control?.closest('label')?.firstChild?.textContent?.trim() || key || name.replaceAll('_', ' ');
}

/**
 * An error in the user's language. One about a value names its field as the form does.
 * @param {Rejection} error
 * @param {Element | null} [place] the form
 */
export function errorText({ code, message, coded }, place) {
  const [field, problem] = (code === 'invalid_argument' && coded?.code === 'DETAIL' && coded.arguments) || [];
  const [, name, key] = FIELD.exec(field?.text ?? '') ?? [];
  if (!name || problem.code !== 'EXPECTED') return fromServer(message, coded);
  // The console has no English templates, so the English parts come from the message.
  const english = /^(.*) \(expected: (.*)\)$/s.exec(message.slice(`${field.text}: `.length)) ?? [];
  const [value, expected] = (problem.arguments ?? []).map((part, index) => fromServer(english[index + 1], part));
  return value && expected
    ? t('{0}: {1} is not valid. Expected: {2}.', labelOf(name, key, place), value, expected)
    : fromServer(message, coded);
}
