// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A person starts a rollout with its options, and excludes an application.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, confirm, open, page, see, shot } from './browser.mjs';
import { setContent } from './editing.mjs';

await open('config/public/DEFAULT_GROUP/shop.yaml');
await setContent(page, 'limit: 6');
await click('Publish');
await page.getByLabel('Canary rollout').check();
await page.getByText('Exclusions and PromQL').press('Enter');
await page.getByLabel('Excluded clients').fill('app:reprot');
// The dialog grows when its responses arrive, so a click could miss the button.
await page.getByRole('button', { name: 'Use the example for Spring Boot' }).press('Enter');
const query = page.getByLabel('PromQL query');
assert.match(await query.inputValue(), /or absent\(rate/);
await checkAccessibility('the form of a rollout');
await shot('rollout-form');
await query.fill('');
await click('Start the rollout');

await see('the exclusion app:reprot matches no known listener');
await see('Startup test: on');
const clients = page.getByRole('region', { name: 'Canary rollout' }).getByRole('row');
await clients.filter({ hasText: /report at 127.0.0.9:8080.*chosen/s }).waitFor();
await see(/report at 127.0.0.9:8080 .* may need a restart/);
await shot('rollout-clients');
await confirm('Publish for all', 'Publish for all');
await see('Not fully tested, but published for all: some values');
assert.equal(await page.getByText('Startup test: on').count(), 0);
await shot('rollout-untested');
assert.ok((await page.locator('.rollout > .head').boundingBox()).height < 45, 'an ended rollout has one line');
assert.equal(await clients.count(), 0);
await click('Details');
await page.locator('.rollout').getByText('Steps:').waitFor();

await fetch(`${base}/roster.v1.Config/StartRollout`, {
  method: 'POST',
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ publish: { key: { dataId: 'shop.yaml' }, content: 'limit: 7' } }),
});
await confirm('Exclude the application', 'Exclude the application');
await clients.filter({ hasText: /report.*excluded/s }).waitFor();
await open('configs');
await page.getByRole('row').filter({ hasText: 'shop.yaml' }).getByText('rolling out').waitFor();
