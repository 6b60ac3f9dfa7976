// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The overview lists problems and changes, each with a link to its cause.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, open, page, publish, register, see, selectNamespace } from './browser.mjs';

async function call(method, request) {
  const response = await fetch(`${base}/roster.v1.${method}`,
    { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(request) });
  assert.ok(response.ok, await response.text());
}

const links = (group) => page.getByRole('list', { name: group }).getByRole('link');

await open('');
await see('No problems.');

const shortLease = {
  'preserved.heart.beat.interval': 500, 'preserved.heart.beat.timeout': 1000, 'preserved.ip.delete.timeout': 2000,
};
for (let i = 1; i <= 12; i++) await register('payments', `127.0.1.${i}`, shortLease);
for (let i = 1; i <= 6; i++) await register(`down-${i}`, '127.0.2.1', {}, { healthy: false });
await register('orders', '127.0.3.1', { zone: 'a' }, { namespaceId: 'test' });
await register('orders', '127.0.3.2', { zone: 'b' }, { namespaceId: 'test' });
await call('Drains/Drain', { selector: { zone: 'b' }, reason: '<b>new kernel</b>' });
await publish('orders.yaml', 'limit: 5');
await call('Config/StartRollout', { publish: { key: { dataId: 'orders.yaml' }, content: 'limit: 6' } });

// The open page follows.
await links('Suspended evictions').getByText('payments').waitFor();
await links('Running rollouts').getByText('orders.yaml').waitFor();
await see('<b>new kernel</b>');
assert.equal(await page.getByText('No problems.').count(), 0);
assert.equal(await links('No healthy instance').count(), 4);
await click('Show more');
await links('No healthy instance').getByText('down-6').press('Enter');
await see('127.0.2.1:8080');

await open('');
await see('rollout of revision');
await page.getByRole('img', { name: /^Healthy instances: between/ }).waitFor();
await checkAccessibility('the overview');

await selectNamespace('test');
await see('No problems.');
await links('Active drains').getByText('Zone b').waitFor();
await see('2 added');
assert.deepEqual(await page.locator('.timeline a').allTextContents(), ['Drain', 'orders']);
await page.locator('.timeline a').first().click();
await page.getByRole('cell', { name: 'zone b' }).waitFor();

await open('?namespace=tset');
await see('There is no namespace tset.');
assert.equal(await page.getByText('No problems.').count(), 0);

// The calls fail.
await page.route('**/roster.v1.Overview/*', (route) => route.abort());
await open('?namespace=test');
await page.getByRole('region', { name: 'Needs attention' }).getByText('the server cannot be reached').waitFor();
assert.equal(await page.getByText('No problems.').count(), 0);
