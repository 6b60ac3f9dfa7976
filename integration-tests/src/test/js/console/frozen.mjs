// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The server stops responding without closing its connections. SERVER_PID is its process.
import assert from 'node:assert/strict';
import { open, page, publish, register, see, shot } from './browser.mjs';
import { forEachPage } from './routes.mjs';

const notice = page.locator('.notice.outdated');
const signal = (name) => process.kill(Number(process.env.SERVER_PID), name);
const setHidden = (value) => page.evaluate((hidden) => {
  Object.defineProperty(document, 'hidden', { value: hidden, configurable: true });
  document.dispatchEvent(new Event('visibilitychange'));
}, value);

for (let i = 1; i <= 60; i++) await register(`web-${i}`, `127.0.1.${i}`);
await publish('orders.yaml', 'limit: 5');
await page.clock.install();
await open('services');
await see('web-60');

// A tab in the background gets no events, which says nothing about the server.
await setHidden(true);
await register('meanwhile', '127.0.2.1');
await page.clock.fastForward(600_000);
await setHidden(false);
await page.clock.runFor(1_000);
assert.equal(await notice.count(), 0);
await see('meanwhile');

await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
signal('SIGSTOP');
try {
  const startMs = performance.now();
  await notice.getByText(/The data is \d+ s old/).waitFor();
  console.log(`notice after ${Math.round(performance.now() - startMs)} ms`);
  const { y } = await notice.boundingBox();
  assert.ok(y >= 0 && y < 100 && await page.evaluate(() => scrollY) > 500, 'the notice stays in view');
  await shot('frozen');
  await forEachPage(['service/public/DEFAULT_GROUP/web-1', 'config/public/DEFAULT_GROUP/orders.yaml'], () => notice.waitFor());

  await open('namespaces');
  await page.getByLabel('ID', { exact: true }).fill('late');
  await page.keyboard.press('Enter');
  await page.clock.fastForward(121_000);
  await see('The server has not responded. Check whether the change was made');
  await see('the server cannot be reached');
} finally {
  signal('SIGCONT');
}
await notice.waitFor({ state: 'detached' });
await page.getByRole('link', { name: 'public', exact: true }).waitFor();
