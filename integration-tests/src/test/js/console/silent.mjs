// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One member of a cluster of two crashes while a page is open.
import assert from 'node:assert/strict';
import { open, page, register, see, shot } from './browser.mjs';
import { forEachPage } from './routes.mjs';

await register('db', '127.0.0.9', {}, { ephemeral: false });
await open('clients');
await see('persistent');
assert.equal(await page.locator('tbody tr', { hasText: 'persistent' }).count(), 1, 'both members have this client');
await open('services');
await see('db');
assert.equal(await page.locator('.cluster-state').count(), 0);

console.log('kill the other member');
await see(/1 of 2 members is out of reach.*no quorum/);
await shot('lost-member');
await forEachPage(['service/public/DEFAULT_GROUP/db', 'config/public/DEFAULT_GROUP/shop.yaml'],
  () => see(/1 of 2 members is out of reach.*no quorum/));
await open('');
await page.locator('section', { hasText: 'Totals' }).getByText(/no response from/).waitFor();
await page.setViewportSize({ width: 1280, height: 800 });
await open('cluster');
await see('Remove its instances');
await shot('lost-member-list');
assert.ok(await page.getByRole('region', { name: 'Cluster' }).evaluate((table) => table.scrollWidth <= table.clientWidth));

for (const path of ['', 'clients', 'held', 'deployments', 'audit', 'cluster']) {
  await open(path);
  await page.reload();
  await see(/no (answer|response) from 127\.0\.0\./);
}

await open('configs');
await see(/listeners and states are incomplete.*no response from 127\.0\.0\./);
await page.getByRole('row').filter({ hasText: 'shop.yaml' }).getByText('unknown').waitFor();
