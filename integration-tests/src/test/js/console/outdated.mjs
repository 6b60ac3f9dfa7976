// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A rollback and a client that needs a restart are shown until a publish has fixed both.
import assert from 'node:assert/strict';
import { base, checkAccessibility, page, publish, see, shot } from './browser.mjs';

const list = (name) => page.getByRole('list', { name });
const instance = `orders at ${new URL(base).host}`;

const started = await fetch(`${base}/roster.v1.Config/StartRollout`, {
  method: 'POST',
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ publish: { key: { dataId: 'orders.yaml' }, content: 'path: bad' }, steps: '100%:1h' }),
});
assert.ok(started.ok, await started.text());

await page.goto(`${base}/ui/`);
await list('Automatic rollbacks').getByText('rolled back at 100 %').waitFor();
await list('Clients that may be outdated').getByText(instance).waitFor();
assert.equal(await page.getByText('No problems').count(), 0);
await shot('outdated-overview');

await list('Automatic rollbacks').getByRole('link', { name: 'orders.yaml' }).click();
await page.locator('.rollout').getByText(`${instance} may need a restart`).waitFor();
await checkAccessibility('outdated clients');
await shot('outdated-rollout');

// The list has the states of a whole page from one call.
await publish('unread.yaml', 'a: 1');
const asked = page.waitForRequest(/CountListeners$/);
await page.goto(`${base}/ui/#/configs`);
assert.equal((await asked).postDataJSON().keys.length, 2);
await page.getByRole('row').filter({ hasText: 'orders.yaml' }).getByText('may need a restart').waitFor();
await page.getByRole('row').filter({ hasText: 'unread.yaml' }).getByText('no listeners').waitFor();
await shot('outdated-list');

await publish('orders.yaml', 'path: fixed');
await page.goto(`${base}/ui/`);
await see('No problems.');
