// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Runs the steps of the table writes.txt for ConsoleWritesIT, which compares the stored state before and after each.
// A line of input is "NAMESPACE STEP ARGUMENTS". The response is one line: "done", or the failure.
import { createInterface } from 'node:readline';
import { open, page, shot } from './browser.mjs';
import * as steps from './form-steps.mjs';
import { logIn } from './secured.mjs';

// Each form is submitted twice, and must act once. An error in the browser's console fails the scenario.
await page.addInitScript(() => {
  addEventListener('submit', ({ isTrusted, target }) => {
    if (isTrusted && target.checkValidity()) target.dispatchEvent(new SubmitEvent('submit', { cancelable: true }));
  });
  const send = fetch;
  const open = new Set();
  window.fetch = (url, options) => {
    const request = `${url} ${options.body}`;
    if (open.has(request) && !/\/(Get|List|Search|Count|History|Rehearse)|checkOnly/.test(request)) console.error(`twice: ${request}`);
    open.add(request);
    return send(url, options).finally(() => open.delete(request));
  };
});
await open('');
await logIn('operator');

for await (const line of createInterface({ input: process.stdin })) {
  const [namespace, step, ...words] = line.split(' ');
  try {
    // A step must not find the dialog or the lists of the previous one.
    await page.goto('about:blank');
    await steps[step](namespace, ...words);
    console.log('done');
  } catch (failure) {
    await shot(`failure-forms-${namespace}`);
    console.log(JSON.stringify(failure.stack));
  }
}
