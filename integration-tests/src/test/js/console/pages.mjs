// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Every page, light and dark, in English and Chinese, wide and narrow.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, open, page, publish, register, see, shot } from './browser.mjs';

await register('orders', '10.0.0.1', { zone: 'a' });
await publish('orders.yaml', 'limit: 5');
const pages = ['', 'services', 'service/public/DEFAULT_GROUP/orders', 'clients', 'client/10.0.0.1%3A8080%23true', 'held',
  'configs', 'config/public/DEFAULT_GROUP/orders.yaml',
  'deployments', 'diagnosis', 'namespaces', 'cluster', 'move', 'settings', 'access', 'audit',
  'help', 'graph', 'graph?namespace=public&service=orders'];
const lastToLoad = { '': '.uplot', move: 'main form', 'config/public/DEFAULT_GROUP/orders.yaml': '.CodeMirror' };
// axe takes most of the time, so it checks each theme at one width.
for (const [theme, widths] of [['light', [390, 1366]], ['dark', [1366, 390]]]) {
  for (const path of pages) {
    await open(path);
    if (path in lastToLoad) await page.waitForSelector(lastToLoad[path]);
    await page.waitForTimeout(200);
    for (const width of widths) {
      const name = `${theme}-${width}-${path.split(/[/?]/)[0] || 'overview'}${path === 'graph' ? '-map' : ''}`;
      await page.setViewportSize({ width, height: 900 });
      await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth)
        .catch(() => assert.fail(`${name} is wider than the screen`));
      await shot(name);
    }
    await checkAccessibility(`${path} (${theme})`);
  }
  if (theme === 'light') await click('Dark');
}
await page.setViewportSize({ width: 1366, height: 900 });
let respond;
const delay = new Promise((resolve) => { respond = resolve; });
await page.route('**/ListNamespaces*', (route) => delay.then(() => route.continue()));
await page.goto(`${base}/ui/#/namespaces`);
await page.getByRole('main').getByRole('progressbar', { name: 'Waiting for the server' }).waitFor();
respond();
await page.unrouteAll({ behavior: 'wait' });
await page.getByLabel('Language').selectOption('zh');
await see('概览');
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
await page.getByRole('button', { name: '说明原因' }).click();
await see('它是健康的');
assert.doesNotMatch((await page.getByRole('dialog').getByRole('list').innerText()).replace('#true', ''), /[a-z]{2}/);
