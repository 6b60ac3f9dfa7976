// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Edits one configuration while a colleague changes it too.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, confirm, open, page, publish, read, see, shot } from './browser.mjs';
import { publishDraft, setContent } from './editing.mjs';
import { checkLines } from './lines.mjs';

const dialog = page.getByRole('dialog');
const editor = page.getByRole('textbox', { name: 'Content' });
const tab = (name) => page.getByRole('tab', { name }).click();
const inEditor = (text) => page.locator('.CodeMirror-code').getByText(text).first().waitFor();
const closed = () => dialog.waitFor({ state: 'detached' });

async function call(method, request) {
  const response = await fetch(`${base}/roster.v1.${method}`, {
    method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(request),
  });
  assert.ok(response.ok, await response.clone().text());
  return response.json();
}

/** A colleague publishes while the dialog's request is on its way, so only the server can reject that request. */
async function loseRace(button, content) {
  await page.route(/Config\/(Publish|StartRollout|Rollback|Delete)$/, async (route) => {
    if (!route.request().postDataJSON().checkOnly) await publish('shop.yaml', content);
    await route.continue();
  });
  const rejection = page.waitForResponse((response) => response.status() === 409);
  await dialog.getByRole('button', { name: button, exact: true }).click();
  await rejection;
  await page.unrouteAll({ behavior: 'wait' });
  await see('The configuration has changed meanwhile.');
  assert.equal(await read('shop.yaml'), content);
  await page.keyboard.press('Escape');
}

async function chooseGray() {
  await click('Publish');
  await page.getByLabel('Gray version for selected clients').check();
  await page.getByLabel('Gray version name').fill('trial');
  await page.getByLabel('Value', { exact: true }).fill('100');
  await see('It reaches 0 of 0 listeners.');
}

await open('config/public/DEFAULT_GROUP/shop.yaml');
await checkLines(page);

// An error appears at its line, and Tab leaves the editor.
await setContent(page, `limit: 1\n  wrong: 2${'\n# <b>more</b>'.repeat(40)}`);
await click('Go to line 2');
assert.match(await page.locator('.problem-line').innerText(), /wrong: 2\s+.*line 2, column 8/);
await page.locator('.cm-comment', { hasText: '<b>more</b>' }).first().waitFor();
await page.keyboard.press('ControlOrMeta+f');
await page.getByLabel('Find:').fill('wrong');
await page.keyboard.press('Enter');
await page.locator('.cm-searching').waitFor();
await page.keyboard.press('Escape');
await page.keyboard.press('Tab');
await page.keyboard.press('Tab');
assert.equal(await page.locator(':focus').innerText(), 'Go to line 2');
await checkAccessibility('a syntax error');
await page.getByLabel('Type').selectOption('text');
await click('Check');
await see('The syntax was not checked.');
await page.getByLabel('Type').selectOption('');

// Two people create it. Overlapping changes cannot be published until one is chosen.
await setContent(page, 'db: old\npool: 1\n');
await click('Publish');
await dialog.getByText('The syntax is valid yaml.').waitFor();
await checkAccessibility('the review');
await loseRace('Publish', 'db: first\n');
await click('Merge both changes');
await inEditor('>>>>>>> published');
assert.ok(await page.getByRole('button', { name: 'Publish', exact: true }).isDisabled());
await setContent(page, 'db: old\npool: 1\n');
await click('Publish');
await dialog.locator('button.confirm:enabled').waitFor();
await page.keyboard.insertText('first limits');
await page.keyboard.press('Enter');
await see('Published as revision 2.');
await see('first limits');
assert.equal(await page.locator(':focus').innerText(), 'Publish');

// A draft keeps its base across a reload.
await setContent(page, 'db: old\npool: 2\n');
await click('Changes');
assert.match(await page.locator('.difference').innerText(), /db: old\s+2 - pool: 1\s+2 \+ pool: 2/);
await click('Publish');
await page.getByLabel('Canary rollout').check();
await loseRace('Start the rollout', 'db: new\npool: 1\n');
await page.reload();
await see('+ db: new');
await see('+ pool: 2');
await shot('config');
await checkAccessibility('a conflict');
await click('Merge both changes');
await publishDraft(page);
assert.equal(await read('shop.yaml'), 'db: new\npool: 2\n');

await tab('History');
await click('Compare revision 1');
await page.getByLabel('With revision').selectOption('2');
await dialog.getByText('+ db: old').waitFor();
await click('Close');
await click('Restore revision 2');
await loseRace('Restore', 'db: third');
await click('Delete shop.yaml');
await loseRace('Delete', 'db: fourth');
await confirm('Restore revision 2', 'Restore');
await tab('Content');
await inEditor('db: old');

await setContent(page, 'limit: 9');
await chooseGray();
await loseRace('Publish the gray version', 'limit: 8');
await confirm('Keep only mine', 'Keep only mine');
await chooseGray();
await click('Publish the gray version');
await tab('Gray versions');
await see('100 % of all clients');
assert.equal(await read('shop.yaml'), 'limit: 9');
await confirm('Publish trial for all', 'Publish for all');
await closed();
await see('There is no gray version.');
assert.equal(await read('shop.yaml'), 'limit: 9');

// A gray version keeps its priority, for which the form has no field.
await call('Config/Publish', { key: { dataId: 'shop.yaml' }, gray: 'trial', content: 'a: 1', rule: { tag: 'a', priority: 7 } });
await see('tag a');
await tab('Content');
await setContent(page, 'limit: 10');
await chooseGray();
await click('Publish the gray version');
await see('Updated the gray version trial');
assert.deepEqual((await call('Config/History', { key: { dataId: 'shop.yaml' } })).grays[0].rule, { percent: 100, priority: 7 });
await confirm('Discard', 'Discard');
await call('Config/Delete', { key: { dataId: 'shop.yaml' }, gray: 'trial' });
await tab('Gray versions');
await see('There is no gray version.');

// A gray release that is replaced or ended while its dialog is open is not published for all.
const trial = { key: { dataId: 'shop.yaml' }, gray: 'trial' };
const publishTrial = (content) => call('Config/Publish', { ...trial, content, rule: { tag: 'trial' } });
await publishTrial('bad: 1');
await click('Publish trial for all');
await see('+ bad: 1');
await publishTrial('bad: 2');
await see('ended or replaced meanwhile');
assert.ok(await dialog.locator('button.confirm').isDisabled());
await page.keyboard.press('Escape');
await click('Publish trial for all');
await see('+ bad: 2');
// This time the page learns of it only after the confirmation.
let resume;
const confirmed = new Promise((resolve) => {
  resume = resolve;
});
await new Promise((onHeld) => {
  page.route('**/*.Config/History', (route) => {
    onHeld();
    return confirmed.then(() => route.continue());
  });
});
await call('Config/Delete', trial);
await click('Publish for all');
resume();
await see('ended or replaced meanwhile');
await page.unrouteAll({ behavior: 'wait' });
assert.equal(await read('shop.yaml'), 'limit: 9');
await page.keyboard.press('Escape');

// An override starts from the inherited content, and keeps its line endings.
await publish('shop.yaml', '\uFEFFa: 1\r\nb: 2\nc: 3');
await call('Operator/SetNamespace', { namespace: { id: 'test', parent: 'public' } });
await open('config/test/DEFAULT_GROUP/shop.yaml');
await see('Inherited from public.');
await inEditor('c: 3');
await editor.press('ControlOrMeta+End');
await page.keyboard.type('\nd: 4');
await click('Publish');
await loseRace('Publish', 'a: 0\r\nb: 2\nc: 3');
await publish('shop.yaml', '\uFEFFa: 5\r\nb: 2\nc: 3');
await see('a: 5');
await click('Merge both changes');
await publishDraft(page);
const { content } = await call('Config/Get', { key: { namespace: 'test', dataId: 'shop.yaml' } });
assert.equal(content, '\uFEFFa: 5\r\nb: 2\nc: 3\r\nd: 4');

// Deleting an override leads to the inherited content.
await see('This overrides the configuration of public.');
await publish('shop.yaml', 'parent: 1');
await click('Delete shop.yaml');
await see('Listeners switch to the content of public.');
await dialog.getByText('+ parent: 1').waitFor();
await dialog.getByRole('button', { name: 'Delete', exact: true }).click();
await page.waitForURL(/#\/configs/);

// The parent links to the listeners of its child. A change in the parent is shown at the child's rollout.
await open('config/public/DEFAULT_GROUP/shop.yaml?tab=listeners');
await page.getByRole('link', { name: 'test', exact: true }).click();
await see('Inherited from public.');
await call('Config/StartRollout', { publish: { key: { namespace: 'test', dataId: 'shop.yaml' }, content: 'own: 1' } });
await see('What it changes');
assert.equal(await page.getByText('since this rollout began').count(), 0);
await publish('shop.yaml', 'parent: 2');
await see('since this rollout began');

// A draft of an earlier release has no base.
await page.evaluate(() => localStorage.setItem('draft #/config/public/DEFAULT_GROUP/old.yaml', 'old: draft'));
await publish('old.yaml', 'old: published');
await open('config/public/DEFAULT_GROUP/old.yaml');
await see('The changes overlap.');
await confirm('Discard', 'Discard');
await inEditor('old: published');

// A draft that is too large for localStorage survives a reload, until it is discarded.
await publish('large.txt', 'a line of forty characters, for the size\n'.repeat(15_000));
await open('config/public/DEFAULT_GROUP/large.txt');
await inEditor('a line of forty');
await editor.press('ControlOrMeta+Home');
await page.keyboard.insertText('my edit\n');
await page.waitForFunction(() => localStorage.getItem('draft large public/DEFAULT_GROUP/large.txt'));
await page.reload();
await inEditor('my edit');
await confirm('Discard', 'Discard');
await page.reload();
await inEditor('a line of forty');
assert.equal(await page.getByText('my edit').count(), 0);
