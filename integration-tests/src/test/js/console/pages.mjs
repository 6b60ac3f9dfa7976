// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Every page, light and dark, in English and Chinese, wide and narrow.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, open, page, publish, register, see, shot } from './browser.mjs';

await register('orders', '10.0.0.1', { zone: 'a' });
await publish('orders.yaml', 'limit: 5');
const pages = ['', 'services', 'service/public/DEFAULT_GROUP/orders', 'clients', 'client/10.0.0.1%3A8080%23true', 'held',
  'configs', 'config/public/DEFAULT_GROUP/orders.yaml',
  'deployments', 'diagnosis', 'namespaces', 'cluster', 'move', 'settings', 'access', 'audit'];
for (const theme of ['light', 'dark']) {
  for (const path of pages) {
    await open(path);
    await page.waitForLoadState('load');
    await page.waitForTimeout(200);
    await checkAccessibility(`${path} (${theme})`);
    await shot(`${theme}-${path.split('/')[0] || 'overview'}`);
  }
  if (theme === 'light') await click('Dark');
}
let respond;
const delay = new Promise((resolve) => { respond = resolve; });
await page.route('**/ListNamespaces*', (route) => delay.then(() => route.continue()));
await page.goto(`${base}/ui/#/namespaces`);
await page.getByRole('main').getByRole('progressbar', { name: 'Waiting for the server' }).waitFor();
respond();
await page.unrouteAll({ behavior: 'wait' });
await page.getByLabel('Language').selectOption('zh');
await see('审计');
assert.equal(await page.locator('html').getAttribute('lang'), 'zh');
await open('service/public/DEFAULT_GROUP/orders');
await see('最近变更');
await checkAccessibility('Chinese');
await shot('chinese');
await page.setViewportSize({ width: 380, height: 800 });
const button = await page.getByRole('button', { name: '说明原因' }).boundingBox();
assert.ok(button.x + button.width <= 380, 'the buttons of an instance are on a narrow page');
assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 380), 'a narrow page needs no scrolling to the side');
await shot('narrow');
await click('说明原因');
await see('它是健康的');
assert.doesNotMatch((await page.getByRole('dialog').innerText()).replace('#true', ''), /[a-z]{2}/);
