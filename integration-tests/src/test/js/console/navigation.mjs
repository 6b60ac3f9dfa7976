// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Released URLs, the namespace selector, tables and the keyboard focus.
import assert from 'node:assert/strict';
import { click, http, open, page, publish, register, see, selectNamespace } from './browser.mjs';

const selector = page.getByLabel('Selected namespace');
const menu = page.getByRole('navigation', { name: 'Pages', exact: true });
const link = (name) => page.getByRole('link', { name, exact: true });
const hash = () => new URL(page.url()).hash;
const heading = (text) => page.locator('h1', { hasText: text }).waitFor();

/** Waits until the first links of the table rows are exactly these. */
const seeRows = (...names) => page.waitForFunction((expected) => [...document.querySelectorAll('tbody tr')]
  .map((row) => row.querySelector('a')?.textContent).join() === expected, names.join());

await http('POST', '/nacos/v1/console/namespaces', { customNamespaceId: 'test', namespaceName: 'test' });
await register('billing', '127.0.1.1', {}, { namespaceId: 'test' });
await register('mail', '127.0.1.2', {}, { groupName: 'OFFICE', enabled: false });
const hosts = Array.from({ length: 11 }, (_, index) => `127.0.0.${index + 1}`);
for (const ip of hosts) await register('orders', ip);
await publish('orders.yaml', 'limit: 5');
await publish('old-orders.yaml', 'limit: 4');

for (const [path, title, section] of [
  ['', 'Overview', 'Overview'],
  ['services', 'Services', 'Services'],
  ['service/public/DEFAULT_GROUP/orders', 'orders', 'Services'],
  ['clients', 'Clients', 'Services'],
  ['client/127.0.0.1%3A8080%23true', '127.0.0.1:8080#true', 'Services'],
  ['diagnosis', 'Diagnosis', 'Services'],
  ['configs', 'Configurations', 'Configurations'],
  ['config/public/DEFAULT_GROUP/orders.yaml', 'orders.yaml', 'Configurations'],
  ['deployments', 'Drains', 'Traffic'],
  ['held', 'Suspended evictions', 'Traffic'],
  ['namespaces', 'Namespaces', 'Cluster'],
  ['cluster', 'Cluster', 'Cluster'],
  ['move', 'Migration', 'Cluster'],
  ['settings', 'Settings', 'Cluster'],
  ['access', 'Access', 'Access'],
  ['audit', 'Audit', 'Access'],
  ['100%', 'Overview', 'Overview'],
]) {
  await open(path);
  await heading(title);
  assert.deepEqual(await page.locator('.breadcrumb [aria-current]').allTextContents(),
    /^(service|client)\//.test(path) ? [title] : []);
  assert.equal(await menu.locator('[aria-current]').textContent(), section, path);
}
assert.equal(await menu.getByRole('link').count(), 6);
for (const [path, name] of [
  ['services?group=OFFICE', 'mail'],
  ['services?search=rde', 'orders'],
  ['services?problems=yes', 'mail'],
  ['configs?namespace=public&group=DEFAULT_GROUP&name=orders', 'orders.yaml'],
  ['clients?after=127.0.1.2', '127.0.1.2:8080#true'],
  ['services?namespace=test', 'billing'],
]) {
  await open(path);
  await seeRows(name);
}

// The selection survives links, a reload and Back. Changing it on a detail page opens the list.
await link('billing').click();
await heading('billing');
assert.equal(await selector.inputValue(), 'test');
await selectNamespace('public');
assert.equal(hash(), '#/services?namespace=public');
await page.goBack();
await heading('billing');
assert.equal(await link('Dependencies').count(), 0, 'only the tab has this name');
await page.getByRole('navigation', { name: 'Breadcrumb' }).getByRole('link', { name: 'Services' }).click();
await link('Clients').click();
await page.reload();
await see('These clients register or subscribe to services in test.');
assert.match((await page.locator('tbody a').allTextContents()).join(), /^[^,]*127\.0\.1\.1:8080[^,]*$/);
await selector.locator('[value=public]').waitFor({ state: 'attached' });
await selector.press('ArrowUp');
await see('services in public.');
await page.locator('select.namespace:focus').waitFor();

const clients = hosts.map((ip) => `${ip}:8080#true`);
await click('Client');
await seeRows(...clients, '127.0.1.2:8080#true');
await click('Client');
await page.getByLabel('Filter rows').fill('HTTP 127.0.0.10');
await seeRows(clients[9]);
await page.getByLabel('Filter rows').fill('');
await seeRows('127.0.1.2:8080#true', ...clients.reverse());
for (const ordered of [
  ['10.0.0.2:80', '10.0.0.10:9', '10.0.0.10:80', '[::1]:80', '[fd00::a]:80', '[fd00::10]:80', '[fd00::1:0]:80'],
  ['', '0.25', '0.5', '999', '1,000'],
  ['900 ms', '5 s', '2 min'],
]) {
  assert.deepEqual(await page.evaluate(async (cells) => {
    const { compare, sortKey } = await import('./order.js');
    return cells.reverse().sort((a, b) => compare(sortKey(a), sortKey(b)));
  }, ordered), ordered);
}

// A confirmation names the namespace that it changes, also if another is selected.
await menu.getByRole('link', { name: 'Cluster' }).click();
await link('Namespaces').click();
await see('Server-wide');
assert.equal(hash(), '#/namespaces?namespace=public');
await page.getByLabel('Delete test').press('Enter');
await page.getByRole('dialog').getByText('Namespace: test').waitFor();
await page.keyboard.press('Escape');
await page.locator('button[aria-label="Delete test"]:focus').waitFor();
