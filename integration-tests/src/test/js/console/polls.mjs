// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A person drains instances that resolvers may cache for an hour. The browser's clock skips that time.
import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { call, click, confirm, EVENT, open, page, register, see } from './browser.mjs';

const WAITING = /Waiting another 3\d{3} s for DNS resolvers/;
const DRAINED = 'Let running requests finish';
const dialog = page.getByRole('dialog');
const resolver = new Resolver({ timeout: EVENT });
resolver.setServers([`127.0.0.1:${process.env.DNS_PORT}`]);

for (const host of [1, 2, 3, 4, 5, 6]) await register('orders', `127.0.0.${host}`);
assert.equal((await resolver.resolve4('orders.svc.roster')).length, 6);
await page.clock.install();

async function drainInstances(...hosts) {
  await open('service/public/DEFAULT_GROUP/orders');
  for (const host of hosts) await page.getByLabel(`Select 127.0.0.${host}:8080`).check();
  await confirm('Drain', 'Drain');
  await see(WAITING);
  assert.equal(await page.getByText(DRAINED).count(), 0);
}

await drainInstances(1, 2);
await page.clock.fastForward('01:00:00');
await see(DRAINED);
assert.equal(await dialog.getByText('done', { exact: true }).count(), 2);
await click('Close');

await open('deployments');
await page.locator('[name=value]').fill('127.0.0.3');
await click('Dry run');
await confirm('Drain', 'Drain');
await see(WAITING);
assert.equal(await page.getByText(DRAINED).count(), 0);
await page.clock.fastForward('01:00:00');
await see(DRAINED);

// A drain that is ended during the wait is no success.
await drainInstances(4);
await call('Drains/Undrain', { selector: { instance: { service: { name: 'orders' }, key: { ip: '127.0.0.4', port: 8080 } } } });
await page.clock.fastForward('01:00:00');
await see('A selected instance is not drained');
assert.equal(await page.getByText(DRAINED).count(), 0);
