// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Orders with two instances, billing with one, and a job listen to shop.yaml. They reject a limit of 900.
import assert from 'node:assert/strict';
import { call, checkAccessibility, click, open, page, publish, see, shot } from './browser.mjs';
import { setContent } from './editing.mjs';

const CONFIG = 'config/public/DEFAULT_GROUP/shop.yaml';
const dialog = page.getByRole('dialog');

async function look(name) {
  await checkAccessibility(name);
  await shot(`changes-${name}`);
}

await publish('unused.yaml', 'a: 1');
await call('Config/StartRollout', { publish: { key: { dataId: 'shop.yaml' }, content: 'limit: 900' }, steps: '50%:1h' });
await call('Operator/SetOverride', { service: { name: 'orders' }, instance: { ip: '127.0.0.11', port: 8080 }, enabled: false });
await open('');
await page.locator('.timeline .rolled-back .badge.bad').waitFor();
await page.getByRole('link', { name: 'Set override' }).waitFor();
await look('overview');

await open(CONFIG);
await setContent(page, 'limit: 9000');
await click('Publish');
await dialog.getByText('Listeners without a known service: 1.').waitFor();
assert.deepEqual(await dialog.getByRole('list', { name: 'Services' }).getByRole('listitem').allInnerTexts(),
  ['billing 1 instance', 'orders 2 instances']);
const repeated = [];
page.on('request', (request) => /ListListeners|ListReachedServices/.test(request.url()) && repeated.push(request.url()));
await look('publish');
// The page behind the dialog reads the history at each tick.
for (let tick = 0; tick < 4; tick++) await page.waitForResponse(/Config\/History/);
assert.deepEqual(repeated, []);
await dialog.getByRole('button', { name: 'Publish', exact: true }).click();
await page.getByRole('alert').getByText('billing at 127.0.0.13:8080, orders at 127.0.0.11:8080').waitFor();
await page.getByRole('tab', { name: 'Listeners' }).click();
await page.getByRole('cell', { name: '127.0.0.13:8080' }).waitFor();
await see('A change reaches 2 services');
await look('listeners');

await page.getByRole('link', { name: 'orders', exact: true }).click();
await see('stable revision');
await page.getByRole('row').filter({ hasText: '127.0.0.12:8080' }).getByText('rejected:').waitFor();
assert.deepEqual(await page.locator('.used-config h2 a').allTextContents(), ['orders.yaml', 'shop.yaml']);
await page.getByRole('row').filter({ hasText: '127.0.0.12:8080' }).getByText(/^\d+ \(not applied\)$/).waitFor();
await look('configs');

await page.getByRole('tab', { name: 'Recent changes' }).click();
await see('taken out of traffic');
await page.locator('.timeline .rolled-back').waitFor();
assert.doesNotMatch(await page.locator('.timeline').innerText(), /unused|billing|SetOverride/);
await look('timeline');

await open('deployments');
await page.getByRole('heading', { name: 'Drains', exact: true }).waitFor();
await shot('changes-drains');

await open('service/public/DEFAULT_GROUP/orders?tab=changes');
await page.evaluate(() => localStorage.setItem('language', 'zh'));
await page.reload();
await see('覆盖实例设置');
await shot('changes-chinese');
