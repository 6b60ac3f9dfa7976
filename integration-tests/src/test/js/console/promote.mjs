// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One change goes from one namespace to another as a draft, gets a sealed value, and is found in the audit log.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, open, page, see, shot } from './browser.mjs';
import { publishDraft } from './editing.mjs';
import { api, authorization, get, logIn, put } from './secured.mjs';

const dialog = page.getByRole('dialog');
async function choose(dataId, source, target) {
  await open(`config/${source}/DEFAULT_GROUP/${dataId}?tab=compare`);
  await see(`published content in ${source}`);
  await page.getByLabel('Target namespace').selectOption(target);
  await click('Compare');
  await see(`What a copy changes in ${target}`);
}

await api('Operator/SetNamespace', { namespace: { id: 'prod', parent: 'public' } });
await api('Operator/SetNamespace', { namespace: { id: 'test' } });
await put('test', 'shop.yaml', 'name: test\npool: <b>9</b>\nretries: 2\n');
await put('prod', 'shop.yaml', 'name: prod\r\npool: 1');
await put('test', 'inherited.yaml', 'limit: 2\n');
await put('public', 'inherited.yaml', 'limit: 1\n');
await put('test', 'missing.yaml', 'limit: 3\n');
await open('');
await logIn('operator');

// Adjacent lines are separate choices, and the target keeps its line endings.
await choose('shop.yaml', 'test', 'prod');
await click('Open as a draft in prod');
await dialog.getByLabel('name: test').uncheck();
await checkAccessibility('the choice of changes');
await shot('promote');
await click('Open the draft');
await see('+ pool: <b>9</b>');
assert.equal((await get('prod', 'shop.yaml')).content, 'name: prod\r\npool: 1', 'nothing is published yet');
await click('Publish');
await page.getByLabel('Canary rollout').check();
await click('Start the rollout');
await click('Publish for all');
await dialog.getByRole('button', { name: 'Publish for all' }).click();
await see('Published for all;');
assert.equal((await get('prod', 'shop.yaml')).content, 'name: prod\r\npool: <b>9</b>\r\nretries: 2');

for (const dataId of ['inherited.yaml', 'missing.yaml']) {
  await choose(dataId, 'test', 'prod');
  await click('Open as a draft in prod');
  await click('Open the draft');
  await publishDraft(page);
  assert.equal((await get('prod', dataId)).content, (await get('test', dataId)).content);
}
assert.equal((await get('public', 'inherited.yaml')).content, 'limit: 1\n');

// The secret is neither in the page nor in the browser's storage.
await page.getByRole('textbox', { name: 'Content' }).press('ControlOrMeta+End');
await page.keyboard.insertText('password: ');
await click('Seal a value');
await dialog.getByLabel('Secret value').fill('open sesame');
await checkAccessibility('sealing');
await shot('seal');
await page.keyboard.press('Enter');
await see('+ password: roster-sealed.v1.');
assert.doesNotMatch(await page.evaluate(() => document.body.textContent + JSON.stringify(localStorage)), /sesame/);

// A listener without the secrets grant stops the first sealed value, until the operator publishes it anyway.
const listener = new AbortController();
const { md5 } = await get('prod', 'missing.yaml');
const poll = fetch(`${base}/nacos/v1/cs/configs/listener`, {
  method: 'POST',
  headers: { authorization, 'Long-Pulling-Timeout': '120000' },
  body: new URLSearchParams({ 'Listening-Configs': `missing.yaml\x02DEFAULT_GROUP\x02${md5}\x02prod\x01` }),
  signal: listener.signal,
}).catch(() => {});
while (!(await api('Config/ListListeners', { key: { namespace: 'prod', dataId: 'missing.yaml' } })).listeners) {
  await page.waitForTimeout(50);
}
await click('Publish');
await dialog.getByRole('button', { name: 'Publish', exact: true }).click();
await see('cannot get its first sealed value');
assert.equal((await get('prod', 'missing.yaml')).content, 'limit: 3\n');
await dialog.getByLabel('Publish anyway').check();
await dialog.getByRole('button', { name: 'Publish', exact: true }).click();
await dialog.waitFor({ state: 'detached' });
listener.abort();
await poll;
assert.match((await get('prod', 'missing.yaml')).content, /^limit: 3\npassword: roster-sealed\.v1\.\S+$/);

await open('audit');
await page.getByRole('row').filter({ hasText: 'Config.StartRollout' }).getByRole('link', { name: 'Show the diff' }).click();
await dialog.getByText('- pool: 1').waitFor();
await dialog.getByText('+ retries: 2').waitFor();
await checkAccessibility('the diff of a revision');
await shot('revision');
await click('Close');
await page.waitForURL(/\?tab=history$/);
await open('config/prod/DEFAULT_GROUP/shop.yaml?tab=history&revision=999');
await see('The history does not have this revision.');
await click('Close');

// The fixed words of the history and the audit log are translated.
await page.getByLabel('Language').selectOption('zh');
await page.getByRole('cell', { name: '生效中' }).waitFor();
assert.equal(await page.getByRole('cell', { name: 'by an operator' }).count(), 0);
await open('audit');
await page.getByRole('row').filter({ hasText: /开始金丝雀发布.*修订号/ }).waitFor();
await page.getByLabel('语言').selectOption('en');

// A draft is offered only where the user may write.
await click('Log out');
await logIn('developer');
await choose('shop.yaml', 'test', 'prod');
assert.equal(await page.getByRole('button', { name: 'Open as a draft' }).count(), 0);
await choose('shop.yaml', 'prod', 'test');
await page.getByRole('button', { name: 'Open as a draft in test' }).waitFor();
