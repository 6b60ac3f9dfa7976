// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Searches, exports, imports, copies, deletes and restores configurations in several namespaces.
import assert from 'node:assert/strict';
import {
  base, checkAccessibility, click, folder, open, page, see, selectNamespace, shot,
} from './browser.mjs';
import { api, authorization, get, logIn, put } from './secured.mjs';

const roll = (namespace, dataId) =>
  api('Config/StartRollout', { publish: { key: { namespace, dataId }, content: 'b' } });
const dialog = page.getByRole('dialog');
const button = (name) => dialog.getByRole('button', { name, exact: true });
const press = (name) => button(name).press('Enter');
const seeAt = (name, text) => dialog.getByRole('listitem').filter({ hasText: `/${name}` }).getByText(text).waitFor();
const hasFocus = () => page.locator('main:focus, main :focus:enabled, main [tabindex]:focus, main a:focus').waitFor();
async function inspect(name) {
  await checkAccessibility(name);
  await shot(`configs-${name}`);
}
async function download(name) {
  const [started] = await Promise.all([page.waitForEvent('download'), press(name)]);
  const file = `${folder}/${started.suggestedFilename()}`;
  await started.saveAs(file);
  return file;
}

await api('Operator/SetNamespace', { namespace: { id: 'prod', parent: 'public' } });
await api('Operator/SetNamespace', { namespace: { id: 'test' } });
await put('test', 'shop.yaml', 'limit: 9\nPool: <b>2</b>\n');
await put('test', 'shop.yaml', 'limit: 0', { gray: 'trial', rule: { percent: 100 } });
await put('prod', 'shop.yaml', 'limit: 1\npool: 1\n');
await put('test', 'cipher-pay', 'Y2lwaGVy', { encryptedDataKey: 'key' });
const { sealed } = await api('Secrets/Seal', { namespace: 'test', prefix: '*', value: 'password' });
await put('test', 'db.properties', `password=${sealed}`);
for (const name of ['inherited', 'raced', 'rolling', 'started']) {
  await put('test', name, 'new');
  await put(name === 'inherited' ? 'public' : 'prod', name, 'old');
}
await roll('prod', 'rolling');

// Search results of two namespaces are exported as two files.
await open('configs');
await logIn('operator');
await page.getByLabel('Part of a name or content').fill('pool');
await page.keyboard.press('Enter');
await see('2: Pool: <b>2</b>');
await see('that were not searched: 1');
await page.getByLabel('Select all rows').check();
await inspect('search');
await click('Export selected');
await button('Export from test').waitFor();
const selected = await download('Export from prod');
await press('Close');

// With all namespaces there is no default, and another namespace ends the preview.
await click('Import');
await dialog.locator('[name=file]:focus').setInputFiles(selected);
assert.equal(await dialog.locator('[name=namespace]').inputValue(), '');
await dialog.locator('[name=namespace]').selectOption('public');
await press('Preview');
await button('Import').waitFor();
assert.equal(await dialog.locator('tbody tr').count(), 1);
await dialog.locator('[name=namespace]').selectOption('test');
await button('Import').waitFor({ state: 'detached' });
await press('Close');

// Export and import follow the selector, and an import loses no later update.
await open('configs');
await selectNamespace('prod');
await click('Export');
const exported = await download('Export');
await see('Exported from prod: 4.');
await click('Import');
await dialog.getByLabel('File').setInputFiles(exported);
await dialog.getByLabel('Existing configurations').selectOption({ label: 'replace them' });
await press('Preview');
await button('Import').waitFor();
await put('prod', 'shop.yaml', 'limit: 10');
await press('Import');
await see('Nothing was imported.');
assert.equal((await get('prod', 'shop.yaml')).content, 'limit: 10');
await press('Preview');
await see('replaced');
await inspect('import');
await press('Import');
await see('Imported into prod: 1 of 4.');
assert.equal((await get('prod', 'shop.yaml')).content, 'limit: 1\npool: 1\n');

await click('Import');
const dump = "insert into config_info(data_id, group_id, type, content) values ('dumped.yaml', '', 'yaml', 'a: [1');";
await dialog.getByLabel('File').setInputFiles({ name: 'nacos.sql', mimeType: 'text/plain', buffer: Buffer.from(dump) });
await press('Preview');
await press('Publish anyway');
await dialog.waitFor({ state: 'detached' });
assert.equal((await get('prod', 'dumped.yaml')).content, 'a: [1');

await selectNamespace('test');
await click('Import');
const plain = "insert into config_info(data_id, group_id, content) values ('db.properties', '', 'password=plain');";
await dialog.getByLabel('File').setInputFiles({ name: 'db.sql', mimeType: 'text/plain', buffer: Buffer.from(plain) });
await dialog.getByLabel('Existing configurations').selectOption({ label: 'replace them' });
await press('Preview');
await see('the current content has sealed values');
await press('Close');

// A copy publishes what its preview has shown, and each row has its own result.
await see('cipher-pay');
const { md5 } = await get('prod', 'shop.yaml');
const poll = fetch(`${base}/nacos/v1/cs/configs/listener`, {
  method: 'POST',
  headers: { authorization, 'Long-Pulling-Timeout': '120000' },
  body: new URLSearchParams({ 'Listening-Configs': `shop.yaml\x02DEFAULT_GROUP\x02${md5}\x02prod\x01` }),
});
while (!(await api('Config/ListListeners', { key: { namespace: 'prod', dataId: 'shop.yaml' } })).listeners) {
  await page.waitForTimeout(50);
}
await page.getByLabel('Select all rows').check();
await click('Copy selected');
await dialog.getByLabel('Target namespace').selectOption('prod');
await press('Compare');
await button('Copy 5 to prod').waitFor();
await seeAt('db.properties', 'a value is sealed for test');
await seeAt('inherited', 'inherits it from public');
await seeAt('rolling', 'A rollout is running');
await seeAt('shop.yaml', 'Listeners: 1');
await inspect('copy');
await put('prod', 'raced', 'of a colleague');
await roll('prod', 'started');
await press('Copy 5 to prod');
await see('Done: 3. Failed: 4.');
await hasFocus();
await seeAt('raced', 'changed since the preview');
await seeAt('started', 'changed since the preview');
await poll;
assert.equal((await get('prod', 'raced')).content, 'of a colleague');
assert.equal((await get('prod', 'inherited')).content, 'new');
assert.equal((await get('prod', 'cipher-pay')).encryptedDataKey, 'key');
assert.match((await get('prod', 'shop.yaml')).content, /^limit: 9/);
await press('Close');

// A deletion spares what has changed, and a restore names the namespace of its row.
await selectNamespace('prod');
await see('dumped.yaml');
await page.getByLabel('Select raced').check();
await page.getByLabel('Select rolling').check();
await click('Delete selected');
await seeAt('rolling', 'The running rollout ends.');
await inspect('delete');
await put('prod', 'raced', 'still needed');
await press('Delete 2');
await see('Done: 1. Failed: 1.');
assert.equal((await get('prod', 'raced')).content, 'still needed');
await press('Close');
await page.getByLabel('Select raced').uncheck();
await page.getByLabel('Select dumped.yaml').check();
await page.getByLabel('Select rolling').waitFor({ state: 'detached' });
await click('Delete selected');
await press('Delete 1');
await page.getByLabel('Select dumped.yaml').waitFor({ state: 'detached' });
await press('Close');
await dialog.waitFor({ state: 'detached' });
await hasFocus();
await open('configs?deleted=yes&name=roll');
await click('Restore rolling');
await dialog.getByText('Namespace: prod').waitFor();
await press('Restore');
await see('There is no such configuration.');
await hasFocus();
assert.equal((await get('prod', 'rolling')).content, 'old');

// A new configuration is in the selected namespace, and needs a free name.
await selectNamespace('test');
await click('New configuration');
await dialog.locator('[name=dataId]:focus').fill('raced');
await page.keyboard.press('Enter');
await see('The configuration raced exists already.');
await dialog.locator('[name=dataId]').fill('fresh');
await page.keyboard.press('Enter');
await page.waitForURL(/config\/test\/DEFAULT_GROUP\/fresh/);

// A user who may only read prod compares with it, and copies only from it.
async function compare(source, target) {
  await open(`config/${source}/DEFAULT_GROUP/raced?tab=compare`);
  await see(`published content in ${source}`);
  await page.getByLabel('Target namespace').selectOption(target);
  await click('Compare');
  await see('still needed');
}
await click('Log out');
await logIn('developer');
await compare('test', 'prod');
assert.equal(await page.getByRole('button', { name: 'Copy to prod' }).count(), 0);
await compare('prod', 'test');
await see('Listeners: 0');
await inspect('compare');
await click('Copy to test');
await see('Done: 1. Failed: 0.');
assert.equal((await get('test', 'raced')).content, 'still needed');

// Changes are offered only where the user may write.
const changes = page.getByRole('button', { name: /^(New configuration|Import|Delete|Restore|Publish)\b/ });
for (const [path, loaded, offered] of [
  ['configs?namespace=test', 'cipher-pay', 3],
  ['configs?namespace=prod&deleted=yes', 'dumped.yaml', 0],
  ['configs?namespace=prod', 'Copy selected', 0],
  ['config/prod/DEFAULT_GROUP/raced?tab=history', /^current$/, 0],
  ['config/prod/DEFAULT_GROUP/raced', 'still needed', 0],
]) {
  await open(path);
  await see(loaded);
  assert.equal(await changes.count(), offered, path);
}
assert.ok(!await page.getByRole('textbox', { name: 'Content' }).isEditable());

// An override does not reveal the content of a parent that the user may not read.
await api('Operator/SetNamespace', { namespace: { id: 'test', parent: 'public' } });
await open('config/test/DEFAULT_GROUP/inherited');
await click('Delete inherited');
await see('You may not read it there.');
assert.equal(await dialog.locator('.difference').count(), 0);
await press('Delete');
await dialog.waitFor({ state: 'detached' });
assert.equal((await get('test', 'inherited')).inheritedFrom, 'public');
