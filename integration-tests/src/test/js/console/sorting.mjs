// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Sorting and filtering cover all pages of a list, or say what they cover. One client listens to shop.yaml, and has
// 101 instances of shop. Another has the services bulk-0 to bulk-1000.
import assert from 'node:assert/strict';
import { checkAccessibility, click, open, page, publish, register, see, shot } from './browser.mjs';

const rows = page.locator('tbody tr');
const seeFirst = (text) => rows.first().getByText(text).first().waitFor();
const note = page.getByText('Sorting and filtering cover only');

/** By keyboard, because the columns move when the other rows arrive. */
async function sortDescending(title) {
  await page.getByRole('button', { name: title, exact: true }).press('Enter');
  await page.locator('[aria-sort=ascending] button').press('Enter');
}

await page.setViewportSize({ width: 1366, height: 768 });
for (let each = 100; each < 220; each++) {
  await register(`web-${each}`, `127.0.1.${each}`);
  await publish(`web-${each}.yaml`, 'a: 1');
}

for (const [path, title] of [
  ['services?search=web', 'Service'],
  ['configs?search=web', 'Name (data ID)'],
  ['configs?name=web', 'Name (data ID)'],
]) {
  await open(path);
  await page.reload();
  await seeFirst('web-100');
  await sortDescending(title);
  await seeFirst('web-219');
  assert.equal(await rows.count(), 100);
  assert.equal(await note.count(), 0);
  await click('Next page');
  await seeFirst('web-119');
  await click(title);
  await seeFirst('web-100');
}
await page.getByLabel('Select all rows').check();
await see('100 selected');

await open('audit?search=.yaml');
await click('Time');
await seeFirst('shop.yaml');

// A filter also finds the rows of earlier pages.
await open('clients');
await see('127.0.1.100:8080');
await click('Next page');
await see('127.0.1.219:8080');
await page.getByLabel('Filter rows').fill('127.0.1.101');
await seeFirst('127.0.1.101:8080');
assert.equal(await note.count(), 0);

await open('diagnosis');
const unused = page.locator('section', { hasText: 'Unused services' });
await unused.getByText('Not known yet.').waitFor();
await unused.getByLabel('Days').fill('0.000001');
await unused.getByLabel('Days').blur();
await unused.getByLabel('Filter rows').fill('web-219');
await unused.getByRole('link', { name: 'web-219' }).waitFor();

await open('service/public/DEFAULT_GROUP/shop?tab=configs');
await see('and 1 more');
assert.equal(await note.count(), 0);
await click('Address');
await see('Sorting and filtering cover only its 100 rows.');
await shot('sorting-truncated');

await open('services');
await seeFirst('bulk-0');
assert.equal(await note.count(), 0);
await sortDescending('Service');
await see('only the 1,000 rows in part 1 of this list');
await checkAccessibility('a part of a list');
await shot('sorting-part');
await click('Next part');
await seeFirst('web-219');
await see('only the 122 rows in part 2 of this list');
await page.reload();
await seeFirst('bulk-0');
await page.getByLabel('Language').selectOption('zh');
await click('服务');
await see('排序和筛选仅作用于此列表第 1 部分的 1,000 行。');
await shot('sorting-chinese');
