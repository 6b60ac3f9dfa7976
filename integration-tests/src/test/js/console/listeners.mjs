// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One application has applied a configuration, and another has rejected it.
import assert from 'node:assert/strict';
import { open, page, see } from './browser.mjs';

await open('config/public/DEFAULT_GROUP/shop.yaml?tab=listeners');
await see('rejected:');
await see('1 of 2 listeners are up to date');
await see('this server');
const revision = (state) => page.getByRole('row').filter({ has: page.getByText(state) })
  .locator('[data-title="Received revision"]').innerText();
assert.equal(await revision('rejected:'), `${await revision(/^applied$/)} (not applied)`);
