// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Long dialogs on a laptop and a phone, and the pages during a rollout. One client listens to shop.yaml.
import assert from 'node:assert/strict';
import { call, checkAccessibility, click, open, page, publish, register, see, shot } from './browser.mjs';
import { setContent } from './editing.mjs';

const CONFIG = 'config/public/DEFAULT_GROUP/shop.yaml';
const dialog = page.getByRole('dialog');
const button = (name) => dialog.getByRole('button', { name, exact: true });
const numbers = Array.from({ length: 40 }, (_, index) => index + 1);

/** Whether a person sees it without scrolling. */
const isInView = (locator) => locator.locator('visible=true').evaluate((element) => {
  const { x, y, width, height } = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
});

async function checkButtons(name) {
  for (const [width, height] of [[390, 500], [1366, 768]]) {
    await page.setViewportSize({ width, height });
    for (const top of [100_000, 0]) {
      await dialog.evaluate((all, to) => [all, ...all.children].forEach((each) => each.scrollTo(0, to)), top);
      for (const each of [name, 'Close']) assert.ok(await isInView(button(each)), `${each} is in view at ${width} px`);
    }
  }
  await shot(`dialog-${name}`);
}

for (const each of numbers) {
  await register('orders', `127.0.1.${each}`);
  await publish(`app-${each}.yaml`, 'a: 1');
}
await call('Operator/SetNamespace', { namespace: { id: 'test' } });

await open(CONFIG);
await setContent(page, numbers.map((each) => `key${each}: 1`).join('\n'));
await click('Publish');
await see('It reaches 1 of 1 listener.');
await dialog.getByLabel('Canary rollout').press('Space');
await checkButtons('Start the rollout');
const address = dialog.getByText('shop at 127.0.0.9:8080');
for (const folded of [dialog.getByLabel('PromQL query'), dialog.getByLabel('Excluded clients'), address]) {
  assert.ok(await folded.isHidden());
}
await dialog.getByText('Addresses of the listeners').click();
await address.waitFor();
await dialog.getByText('Exclusions and PromQL').click();
await checkAccessibility('a long dialog');

// An error at the end of the dialog comes into view.
await dialog.getByLabel('Steps').fill('soon');
await checkButtons('Start the rollout');
await click('Start the rollout');
assert.ok(await isInView(dialog.locator('.error')));
await dialog.getByLabel('Steps').fill('100%:1h');
await click('Start the rollout');

// No button that ends the rollout as a side effect is green.
const green = () => page.locator('button.main').allInnerTexts();
await dialog.waitFor({ state: 'detached' });
await see('A rollout is running.');
await click('Publish');
assert.ok(await isInView(dialog.getByText('This ends the running canary rollout.')));
assert.deepEqual(await green(), []);
await button('Close').press('Enter');
await click('Publish for all');
await dialog.getByText('key40').waitFor();
await button('Close').and(page.locator(':focus')).waitFor();
await checkButtons('Publish for all');

await open('configs');
await page.getByLabel('Select all rows').check();
await click('Delete selected');
await checkButtons('Delete 41');
assert.ok(await isInView(dialog.getByText('with a warning or an error below: 1.')));
assert.ok(await isInView(dialog.getByLabel('Reason')));
assert.deepEqual(await green(), ['New configuration']);
await button('Close').press('Enter');
await click('Copy selected');
await dialog.getByLabel('Target namespace').selectOption('test');
await click('Compare');
await checkButtons('Copy 41 to test');
await button('Close').press('Enter');
await click('Export selected');
await checkButtons('Export from public');
const [download] = await Promise.all([page.waitForEvent('download'), click('Export from public')]);
await button('Close').press('Enter');
await click('Import');
await dialog.getByLabel('File').setInputFiles(await download.path());
await dialog.locator('[name=namespace]').selectOption('test');
await click('Preview');
await checkButtons('Import');
assert.ok(await isInView(dialog.getByText('with a warning or an error below')));

await open('service/public/DEFAULT_GROUP/orders');
await see('127.0.1.40:8080');
await page.getByLabel('Select all rows').check();
await click('Drain');
await checkButtons('Drain');
assert.ok(await isInView(dialog.getByText('This leaves no healthy instance.')));

await open('');
await see('step 100 %');
await page.getByLabel('Language').selectOption('zh');
await see('100 % 阶段，');
await open('configs');
await page.getByRole('columnheader', { name: 'Data ID' }).first().waitFor();
await click('新建配置');
await dialog.getByLabel('Data ID').waitFor();
