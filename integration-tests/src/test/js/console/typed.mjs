// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A form saves what is typed, once, or says why not.
import assert from 'node:assert/strict';
import { click, confirm, open, page, see, shot } from './browser.mjs';
import { api, get, logIn, put } from './secured.mjs';

const dialog = page.getByRole('dialog');
const press = (name) => dialog.getByRole('button', { name, exact: true, disabled: false }).press('Enter');
const grantsOf = async (name) => (await api('Operator/ListPrincipals', {})).principals.find((each) => each.name === name).grants;

await put('test', 'db.yaml', 'password: ');
await open('');
await logIn('operator');

await open('config/test/DEFAULT_GROUP/db.yaml');
await page.locator('.CodeMirror').waitFor();
await click('Seal a value');
await see('First put the cursor where the value belongs.');
await page.getByRole('textbox', { name: 'Content' }).press('ControlOrMeta+End');
await click('Seal a value');
await dialog.getByLabel('Secret value').fill('Hunter2b');
let seals = 0;
page.on('request', (request) => request.url().endsWith('/Seal') && seals++);
await dialog.getByRole('button', { name: 'Seal and insert' }).dblclick();
await dialog.waitFor({ state: 'detached' });
await click('Publish');
await press('Publish');
await see('Published as revision');
assert.equal(seals, 1);
assert.equal((await get('test', 'db.yaml')).content.match(/roster-sealed/g).length, 1);

// The preview of an import names a sealed value of another namespace, and shows what a file replaces.
await put('test', 'shop.yaml', 'limit: 2\n');
await put('prod', 'shop.yaml', 'limit: 1\n');
const { archive } = await api('Config/Export', { namespace: 'test' });
await open('configs?namespace=prod');
await click('Import');
await dialog.getByLabel('File').setInputFiles({ name: 'test.zip', mimeType: 'application/zip', buffer: Buffer.from(archive, 'base64') });
await press('Preview');
await dialog.getByRole('row', { name: /shop.yaml.*exists already with other content/ }).waitFor();
await dialog.getByLabel('Existing configurations').selectOption('EXISTING_CONFIGS_REPLACE');
await press('Preview');
await dialog.getByRole('row', { name: /db.yaml.*cannot be imported.*is sealed for test/ }).waitFor();
await dialog.getByRole('row', { name: /shop.yaml.*replaced/ }).getByText('Changes').click();
await see('+ limit: 2');
await see('Nothing can be imported until');
await shot('import-rejected');
await click('Close');

// Neighbours are separate choices, also behind an added line.
await put('test', 'pool.yaml', 'added: 1\nname: test\nsize: 9\nnested:\n  a: 1\n');
await put('prod', 'pool.yaml', 'name: prod\nsize: 1\n');
await open('config/test/DEFAULT_GROUP/pool.yaml?tab=compare');
await page.getByLabel('Target namespace').selectOption('prod');
await click('Compare');
await click('Open as a draft in prod');
await see('All changes');
assert.deepEqual(await dialog.locator('ins').allTextContents(), ['+ added: 1\n', '+ name: test\n', '+ size: 9\n', '+ nested:\n+   a: 1\n']);
await click('Close');

// A comparison ends with the state that it has shown, and a copy skips a source that has changed.
await put('test', 'pool.yaml', 'size: 10\n');
await see('One of the two has changed since this comparison.');
await open('configs?namespace=test');
await page.getByLabel('Select pool.yaml').check();
await page.getByLabel('Select shop.yaml').check();
await click('Copy selected');
await dialog.getByLabel('Target namespace').selectOption('prod');
await press('Compare');
await see('Copy 2 to prod');
await put('test', 'pool.yaml', 'size: 11\n');
await press('Copy 2 to prod');
await see('Done: 1. Failed: 1.');
assert.equal((await get('prod', 'pool.yaml')).content, 'name: prod\nsize: 1\n');
await click('Close');

await open('access');
for (const [name, namespace] of [['typed', 'prod'], ['bare', '']]) {
  await click('New user');
  await dialog.getByLabel('Name', { exact: true }).fill(name);
  await dialog.getByLabel('Password').fill(process.env.PASSWORD);
  if (namespace) {
    await dialog.getByLabel('Permissions').selectOption('ROLE_WRITE');
    await press('Save');
    await see('the permission in the fields above has no namespace');
    await dialog.getByLabel('Namespace', { exact: true }).fill(namespace);
  }
  await press('Save');
  await dialog.waitFor({ state: 'detached' });
}
assert.deepEqual(await grantsOf('typed'), [{ role: 'ROLE_WRITE', namespace: 'prod' }]);

await page.getByLabel('Name', { exact: true }).fill('ci');
await page.getByLabel('Namespace', { exact: true }).fill('*');
await page.getByRole('button', { name: 'Create' }).dblclick();
await see('Copy the token now');
await page.getByLabel('Revoke ci').waitFor();
assert.equal(await page.getByRole('alert').count(), 0);
await confirm('Revoke ci', 'Revoke');
await page.getByText('Copy the token now').waitFor({ state: 'detached' });

await click('Log out');
await page.getByLabel('User', { exact: true }).fill('bare');
await page.getByLabel('Password', { exact: true }).fill(process.env.PASSWORD);
await click('Log in');
await see('this account has no permission');
