// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The editor grows with its content, and renders only the visible part of large content.
import assert from 'node:assert/strict';
import { checkAccessibility, click, open, page, publish, see, shot } from './browser.mjs';
import { publishDraft, setContent } from './editing.mjs';

const yaml = (length) => Array.from({ length }, (_, index) => `key${index + 1}: a value of the usual length`).join('\n');
const lines = page.locator('.CodeMirror-line');
const line = (hasText) => lines.filter({ hasText });
const height = async () => (await page.locator('.CodeMirror').boundingBox()).height;

async function checkInView(locator) {
  const box = await locator.boundingBox();
  assert.ok(box.y >= 0 && box.y + box.height <= 769, `${locator} is at ${box.y}`);
}

await page.setViewportSize({ width: 1366, height: 768 });
await publish('shop.yaml', yaml(100));
await open('config/public/DEFAULT_GROUP/shop.yaml');
await see('key100');
assert.ok(await height() > 2000);
await setContent(page, yaml(120));
await checkInView(line('key120:'));
assert.equal(await lines.count(), 120);
await checkInView(page.getByRole('button', { name: 'Publish', exact: true }));
await page.keyboard.press('ControlOrMeta+f');
await checkInView(page.getByLabel('Find:'));
await page.keyboard.insertText('key5');
await page.keyboard.press('Enter');
await checkInView(line('key5:'));
await page.keyboard.press('Enter');
await checkInView(line('key50:'));
assert.equal(await lines.count(), 120);
await checkInView(page.getByText('The syntax is valid'));
await shot('editor-long');
await checkAccessibility('a long editor');
await click('Changes');
await checkInView(page.locator('ins').first());
await click('Changes');
await publishDraft(page);
await page.waitForFunction(() => window.scrollY === 0);
await setContent(page, yaml(3));
await line('key4:').waitFor({ state: 'detached' });
assert.ok(await height() < 400);

// A paste of 3 MB.
await page.keyboard.press('ControlOrMeta+a');
await page.getByRole('textbox', { name: 'Content' }).evaluate((field, text) => {
  const clipboardData = new window.DataTransfer();
  clipboardData.setData('text/plain', text);
  field.dispatchEvent(new window.ClipboardEvent('paste', { clipboardData }));
}, yaml(80_000));
await page.keyboard.type(' end');
await checkInView(line(/key80000:.* end/));
assert.ok(await height() < 768);
assert.ok(await lines.count() < 100);
await shot('editor-large');
