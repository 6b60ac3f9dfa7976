// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Uses the web console as a person does, in a real browser: node console.mjs SCENARIO URL CHROMIUM FOLDER
// A scenario is the module console/SCENARIO.mjs.
// Screenshots are kept in the folder. The exit code is 0 if everything was as expected.
import assert from 'node:assert/strict';
import { browser, problems, scenario, shot } from './console/browser.mjs';

try {
  await import(`./console/${scenario}.mjs`);
  assert.deepEqual(problems, [], 'errors in the browser');
  console.log('passed');
} catch (failure) {
  await shot(`failure-${scenario}`).catch(() => {});
  console.log(failure.stack, problems);
  process.exitCode = 1;
} finally {
  await browser.close();
}
