// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The dependency graph of the shop in ConsoleIT.
import assert from 'node:assert/strict';
import { checkAccessibility, click, http, open, page, register, see, shot } from './browser.mjs';

const side = (name) => page.getByRole('group', { name, exact: true }).locator('a');
const subscribers = side('Subscribers');
const dependencies = side('Subscribes to');
const shows = (nodes, hasText) => nodes.filter({ hasText }).waitFor();
const focused = page.locator('.graph-node:focus');

await register('stock', '127.1.0.9', {}, { healthy: false });
await open('graph');
await page.getByLabel('Start from a service').fill('orders');
await shows(page.getByRole('row'), /orders.*2 of 2 healthy/);
await page.getByText('Search to find').waitFor({ state: 'detached' });
await shot('graph-choice');
await checkAccessibility('the choice of a service');
await page.getByRole('link', { name: 'orders', exact: true }).press('Enter');
await shows(dependencies, /stock.*1 of 2 healthy/);
await shows(dependencies.first(), /payments.*not registered/);
assert.deepEqual(await subscribers.locator('strong').allTextContents(), ['shop', '<b>report</b>']);
await shot('graph');

// The graph follows changes, and keeps the focus when its order changes.
await page.locator('.graph-centre a').press('ArrowRight');
await register('payments', '127.1.0.8');
await shows(focused, /payments.*1 of 1 healthy/);

await page.getByLabel('Dry run of a drain').selectOption({ label: 'Zone: a' });
await shows(page.locator('.graph-centre'), 'dry run: 2 → 1 healthy');
await shows(dependencies, /stock.*dry run: 1 → 0 healthy/);
assert.equal(await page.locator('.graph-edge.hit').count(), 3);
assert.equal(JSON.parse(await http('GET', '/nacos/v1/ns/instance/list?serviceName=orders')).hosts.length, 2);
await checkAccessibility('a dry run in the graph');
await shot('graph-dry-run');
await page.setViewportSize({ width: 390, height: 900 });
await page.locator('.graph-centre [x="0"]').waitFor();
await shot('graph-dry-run-narrow');
await page.setViewportSize({ width: 1366, height: 900 });

await page.locator('.graph-centre a').press('ArrowRight');
await page.keyboard.press('ArrowDown');
await shows(focused, 'accounts');
const startMs = Date.now();
await page.keyboard.press('Enter');
await see('Subscribers: 2,001');
console.log(`2,001 subscribers: ${Date.now() - startMs} ms`);
await shows(focused, 'accounts');
assert.equal(await subscribers.count(), 8);
await click('Subscribers: Previous page');
await shows(subscribers, 'Service1999');
await page.getByLabel('Filter neighbours').fill('service123');
await see('Subscribers: 10');
await shows(subscribers.first(), 'Service1230');
await page.getByLabel('Filter neighbours').fill('');
await click('Dark');
await shot('graph-many');

await page.setViewportSize({ width: 390, height: 900 });
await see('Page 1 of 401');
assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 390), 'the page fits the screen');
await checkAccessibility('the narrow graph');
await shot('graph-many-narrow');

await page.goBack();
await shows(subscribers, 'shop');
