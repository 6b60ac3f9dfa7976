// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The overview names a rejected client, and a logout that was not stored has a warning.
import { base, click, page, see } from './browser.mjs';

for (let i = 0; i < 3; i += 1) {
  await (await fetch(`${base}/nacos/v1/ns/instance`, { method: 'POST' })).text();
}
await page.goto(`${base}/ui/`);
await page.getByLabel('User').fill('operator');
await page.getByLabel('Password', { exact: true }).fill('secret');
await click('Log in');
await page.getByRole('list', { name: 'Rejected clients' }).getByText('127.0.0.1').waitFor();
await click('Log out');
await see('the logout was not stored');
