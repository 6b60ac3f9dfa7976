// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Two applications listen to shop.yaml and reject a limit of 900. So does one that inherits it in the namespace test.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, open, page, read, see, shot } from './browser.mjs';
import { publishDraft, setContent } from './editing.mjs';

const PAGE = 'config/public/DEFAULT_GROUP/shop.yaml';
const dialog = page.getByRole('dialog');

const response = await fetch(`${base}/roster.v1.Operator/SetNamespace`, {
  method: 'POST',
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ namespace: { id: 'test', parent: 'public' } }),
});
assert.ok(response.ok);

await open(PAGE);
await see('has 3 listeners. Applied: 3.');
await setContent(page, 'limit: 900');
await publishDraft(page);
await see('Revision 3: 3 of 3 listeners rejected it.');
await see('2 rejected: java.lang.IllegalArgumentException: the limit is <b>too high</b>');
await see('1 rejected in test: ');
await checkAccessibility('a rejected configuration');
await shot('delivery-rejected');

await open('configs');
await page.getByRole('row').filter({ hasText: 'shop.yaml' }).getByText('rejected by 3').waitFor();
assert.doesNotMatch(await page.getByRole('row').filter({ hasText: 'other.yaml' }).innerText(), /rejected/);
assert.match(await page.getByRole('row').filter({ hasText: 'shop.yaml' }).innerText(), /\s3\s+rejected by 3/);
await checkAccessibility('a list with a rejection');
await shot('delivery-list');

await open(PAGE);
await click('Restore the previous content');
await dialog.getByRole('button', { name: 'Restore', exact: true }).click();
await see('Revision 4 has 3 listeners. Applied: 3.');
assert.equal(await read('shop.yaml'), 'limit: 5');
assert.equal(await page.getByText('rejected it').count(), 0);
await shot('delivery-restored');
await open('configs');
await page.getByRole('row').filter({ hasText: 'shop.yaml' }).getByText('applied').waitFor();
