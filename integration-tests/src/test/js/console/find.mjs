// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The search field, the health summary, the suggestions of a drain, and the help page.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, confirm, open, page, see, shot } from './browser.mjs';
import { api, authorization, logIn, put } from './secured.mjs';

async function register(namespaceId, serviceName, ip, zone) {
  const metadata = JSON.stringify({ zone, 'preserved.heart.beat.timeout': 3600000, 'preserved.ip.delete.timeout': 3600000 });
  const response = await fetch(`${base}/nacos/v1/ns/instance`, {
    method: 'POST', headers: { authorization }, body: new URLSearchParams({ namespaceId, serviceName, ip, port: 80, metadata }),
  });
  assert.ok(response.ok, await response.text());
}
const field = page.getByRole('combobox', { name: 'Quick find' });
const results = page.getByRole('listbox').getByRole('option');
const shows = (hasText) => results.filter({ hasText }).waitFor();

for (const [index, zone] of ['a', 'b', '<b>c</b>'].entries()) await register('prod', 'orders', `127.0.1.${index + 1}`, zone);
await register('public', 'orders', '127.0.2.1', 'hidden');
await put('test', 'orders.yaml', 'limit: 1');
await put('public', 'orders.yaml', 'limit: 2');

// The search ignores the selected namespace, and needs only the keyboard.
await open('services?namespace=test');
await logIn('operator');
await see('There is no service here that you may see.');
await page.keyboard.press('/');
await page.keyboard.type('orders');
await shows(/Service\s+orders\s+prod\s+healthy/);
assert.equal(await results.count(), 5);
await checkAccessibility('the results');
await shot('find');
for (const key of ['ArrowUp', 'ArrowUp', 'Enter']) await page.keyboard.press(key);
await page.waitForURL(/#\/config\/test\/DEFAULT_GROUP\/orders.yaml$/);
await page.getByRole('textbox', { name: 'Content' }).press('/');
await see('This is your draft.');
await page.keyboard.press('Control+k');
await page.keyboard.type('<img src=x>');
await see('No service, address or configuration name matches.');
await page.keyboard.press('Escape');
await results.waitFor({ state: 'detached' });

// Enter opens the result of the typed text, also before it has arrived.
await field.fill('127.0.1.2');
await page.keyboard.press('Enter');
await page.waitForURL(/#\/service\/prod\/DEFAULT_GROUP\/orders\?filter=127\.0\.1\.2%3A80$/);

await open('deployments?namespace=prod');
await page.getByLabel('Drain by').selectOption('zone');
await page.getByLabel('Zone', { exact: true }).focus();
const suggested = page.locator('#drain-targets option');
await suggested.first().waitFor({ state: 'attached' });
assert.deepEqual((await suggested.evaluateAll((all) => all.map((each) => each.value))).sort(), ['<b>c</b>', 'a', 'b']);
await page.keyboard.type('b');
await click('Dry run');
await confirm('Drain', 'Drain');
await see('Let running requests finish');
await open('services');
await page.getByRole('row').filter({ hasText: /healthy\s+1 drained or disabled\s*2 \/ 2/ }).waitFor();
await open('service/prod/DEFAULT_GROUP/orders');
const badge = page.locator('.service-title').getByText('1 drained or disabled');
assert.notEqual(await badge.evaluate((element) => getComputedStyle(element, '::before').content), 'none');

await page.getByRole('link', { name: 'Help' }).click();
await see('A client that follows a configuration.');
await checkAccessibility('the help');

// A user finds only what it may read, and the search causes no denied call.
await click('Log out');
await logIn('developer');
await click('Dark');
await page.setViewportSize({ width: 390, height: 800 });
await field.fill('orders');
await shows(/Configuration\s+orders.yaml\s+test/);
assert.equal(await results.count(), 3);
assert.equal(await results.filter({ hasText: 'public' }).count(), 0);
assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 390), 'the results fit the screen');
await checkAccessibility('the narrow results');
await shot('find-narrow');
await results.first().click();
await see('2 of 2 enabled instances healthy');
await open('graph');
await page.locator('.graph-node', { hasText: 'prod' }).waitFor();
assert.equal(await page.locator('.graph-node').count(), 1);
assert.ifError((await api('Operator/ListAuditEvents', { kind: 'KIND_DENIED', caller: 'developer' })).events);
