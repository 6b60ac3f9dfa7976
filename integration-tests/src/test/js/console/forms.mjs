// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Runs the steps of the table writes.txt for ConsoleWritesIT, which compares the stored state before and after each.
// A line of input is "NAMESPACE STEP ARGUMENTS". The response is one line: "done", or the failure.
import { createInterface } from 'node:readline';
import { open, page, shot } from './browser.mjs';
import * as steps from './form-steps.mjs';
import { logIn } from './secured.mjs';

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
