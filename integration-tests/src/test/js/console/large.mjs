// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The service orders has 10,000 instances, from 127.1.0.0 on, in the zones z0 to z19.
import assert from 'node:assert/strict';
import { call, checkAccessibility, click, open, page, see, shot } from './browser.mjs';

const rows = page.locator('tbody tr');
const seeFirst = (text) => rows.first().getByText(text, { exact: true }).waitFor();
const filter = page.getByLabel('Filter rows');
const service = { name: 'orders' };
const instance = { ip: '127.1.39.15', port: 8080 };

async function timed(name, action) {
  const startMs = performance.now();
  await action();
  console.log(`${name}: ${Math.round(performance.now() - startMs)} ms`);
}

await page.setViewportSize({ width: 1280, height: 800 });
await open('services');
await see('10,000 / 10,000');
await timed('first page', async () => {
  await page.getByRole('link', { name: 'orders' }).click();
  await seeFirst('127.1.0.0:8080');
});
await see('100 of 10,000 instances');
assert.equal(await rows.count(), 100);
await shot('large');
await click('Next page');
await seeFirst('127.1.0.100:8080');
await click('Address');
await seeFirst('127.1.0.0:8080');
await page.locator('[aria-sort=ascending] button').press('Enter');
await seeFirst('127.1.39.15:8080');

// z1 is not z10.
await filter.fill('zone=z1');
await see('500 of 10,000 instances');
assert.deepEqual([...new Set(await page.locator('td.zone').allTextContents())], ['z1']);
await filter.fill('zone=z1 nothing');
await see('No row matches the filter.');

// A search result opens its row.
await page.getByLabel('Quick find').fill(instance.ip);
await page.getByRole('option', { name: `${instance.ip}:8080` }).click();
await see('1 of 10,000 instances');
await seeFirst(`${instance.ip}:8080`);
await checkAccessibility('one row of a large service');

// A change of a drained instance causes no event.
await call('Operator/Drain', { service, instance, hold: true });
await timed('drain', () => seeFirst('drained'));
await call('Operator/SetOverride', { service, instance, weight: 4 });
await timed('weight', () => seeFirst('4'));
await filter.fill('drained');
await see('1 of 10,000 instances');

await filter.fill('zone=z2');
await see('500 of 10,000 instances');
await page.getByLabel('Select all rows').check();
await click('Disable');
await see('Healthy instances afterwards: 9,899');
await click('Close');

await call('Drains/Drain', { selector: { zone: 'z3' }, hold: true });
await see('501 drained or disabled');
await open(`services?search=${instance.ip}`);
await page.getByRole('link', { name: `${instance.ip}:8080` }).click();
await see('1 of 10,000 instances');
