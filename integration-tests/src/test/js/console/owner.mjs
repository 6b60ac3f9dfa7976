// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The dialogs that change a configuration name its owner.
import assert from 'node:assert/strict';
import { call, click, open, page, publish, see, shot } from './browser.mjs';
import { publishDraft, setContent } from './editing.mjs';

const CONFIG = 'config/public/DEFAULT_GROUP/shop.yaml';
const dialog = page.getByRole('dialog');
const notice = dialog.getByText('The owner acme/shop manages this configuration');

async function checkOwner(picture) {
  await notice.waitFor();
  await shot(picture);
  await click('Close');
  await dialog.waitFor({ state: 'detached' });
}

await page.setViewportSize({ width: 1366, height: 768 });
await call('Config/Apply', { owner: 'acme/shop', files: [{ dataId: 'shop.yaml', content: 'limit: 5' }] });
await publish('manual.yaml', 'limit: 5');

await open(CONFIG);
await setContent(page, 'limit: 6');
await click('Publish');
await checkOwner('owner-publish');
await publishDraft(page);
await page.getByRole('tab', { name: 'History' }).click();
await page.getByRole('button', { name: 'Restore revision' }).click();
await checkOwner('owner-restore');
await click('Delete shop.yaml');
await checkOwner('owner-delete');

await open('configs');
await see('manual.yaml');
await page.getByLabel('Select all rows').check();
await click('Delete selected');
await see('with a warning or an error below: 1.');
assert.equal(await dialog.locator('li .notice').count(), 1);
await checkOwner('owner-delete-selected');
