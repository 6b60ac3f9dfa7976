// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Many services: measure the main pages, search, and go through the pages.
import { base, browser, click, EVENT, http, open, page, register, see, shot } from './browser.mjs';

/** Prints the time from the navigation, with an empty cache, to the first frame that has an element. */
async function measure(path, selector) {
  const cold = await browser.newPage({ viewport: page.viewportSize(), locale: 'en-US' });
  await cold.addInitScript((wanted) => {
    const check = () => (document.querySelector(wanted)
      ? setTimeout(() => { document.body.dataset.usableMs = Math.round(performance.now()); })
      : requestAnimationFrame(check));
    check();
  }, selector);
  await cold.goto(`${base}/ui/#/${path}`, { timeout: EVENT });
  const ms = await cold.locator('[data-usable-ms]').getAttribute('data-usable-ms', { timeout: EVENT });
  console.log(`#/${path} is usable after ${ms} ms`);
  await cold.close();
}

// The first page also pays for the start of the browser and the first calls of the server.
await measure('', 'main a[href*="problems"]');
await measure('', 'main a[href*="problems"]');
await measure('services', 'tbody a');
await measure('service/public/DEFAULT_GROUP/service-01000', 'tbody button');
await measure('service/public/DEFAULT_GROUP/service-01000?tab=dependencies', '.graph small');
await measure('clients', 'tbody a');
await measure('diagnosis', '.card:last-of-type .row .soft');
await measure('configs', '.table');
await measure('deployments', '.table');
await measure('cluster', 'main :is(.table, dl, .card p)');

await open('services');
await see('service-00000');
const start = performance.now();
await click('Next page');
await see('service-00100');
await page.getByLabel('Search').fill('ice-0199');
await see('service-01990');
await page.getByText('service-00100').waitFor({ state: 'detached' });
console.log(`next page and search took ${Math.round(performance.now() - start)} ms`);
await shot('many');
await page.getByRole('link', { name: 'service-01990' }).click();
await see('10.0.0.1:8080');
await page.goBack();
await see('Found: 10');
await register('orders', '10.0.0.7');
await http('PUT', '/nacos/v1/ns/instance', { serviceName: 'orders', ip: '10.0.0.7', port: 8080, enabled: false });
await open('');
await page.getByRole('link', { name: 'unhealthy instance' }).click();
await see('10.0.0.7:8080');
await see(/^Found: 1$/);
