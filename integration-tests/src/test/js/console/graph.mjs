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
// The page opens on a map, which a search centers on other services.
await see('The map starts from the first 30 of 2,004 services.');
await page.getByLabel('Start from a service').fill('orders');
await page.getByText('The map starts from').waitFor({ state: 'detached' });
const map = side('Map of the services');
await shows(map, /orders.*2 of 2 healthy/);
assert.deepEqual(await map.locator('strong').allTextContents(), ['shop', 'orders', 'accounts', 'payments', 'stock']);
assert.equal(await page.locator('.graph-edge').count(), 4);
await shot('graph-map');
await checkAccessibility('the map');

// Services that subscribe to each other get separate columns, and only the other edges point forward.
assert.deepEqual(await page.evaluate(async () => {
  const { layOutMap } = await import('./graph-map-layout.js');
  const edges = ['ab', 'bc', 'ca'].map(([from, to]) => ({ from, to }));
  const { boxes, paths } = layOutMap(['a', 'b', 'c'], edges, 1000);
  return [new Set(boxes.map(({ x }) => x)).size, paths.filter((each) => each.isBackward).length];
}), [3, 1]);

await map.filter({ hasText: 'orders' }).press('Enter');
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
await page.getByLabel('Filter by name').fill('service123');
await see('Subscribers: 10');
await shows(subscribers.first(), 'Service1230');
await page.getByLabel('Filter by name').fill('');
await click('Dark');
await shot('graph-many');

await page.setViewportSize({ width: 390, height: 900 });
await see('Page 1 of 401');
assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 390), 'the page fits the screen');
await checkAccessibility('the narrow graph');
await shot('graph-many-narrow');

await page.goBack();
await shows(subscribers, 'shop');
