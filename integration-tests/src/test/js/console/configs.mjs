// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A person creates a configuration, corrects a mistake, tries a change with some clients, compares and restores.
import assert from 'node:assert/strict';
import { checkAccessibility, click, confirm, folder, open, page, publish, read, see, shot } from './browser.mjs';

const content = () => page.getByRole('textbox', { name: 'Content' });
await open('configs');
await click('New configuration');
await page.getByRole('dialog').getByLabel('Name', { exact: true }).fill('shop.yaml');
await page.getByRole('dialog').getByRole('button', { name: 'Continue' }).click();
await content().fill('limit: 1\n  wrong: 2');
await click('Publish');
await see(/line 2, column 8/);
await content().fill('limit: 1\nprice: 2\n');
await click('Check');
await see('The syntax is valid yaml.');
await page.getByLabel('Reason').fill('first limits');
await click('Publish');
await see('Published as revision 1.');
assert.equal(await read('shop.yaml'), 'limit: 1\nprice: 2\n');
await see('first limits');

await content().fill('limit: 3\nprice: 2\n');
await page.reload();
await see('This is your draft. It is not published.');
await click('Compare');
assert.match(await page.locator('.difference').innerText(), /- limit: 1\s+\+ limit: 3\s+price: 2/);
await click('Publish');
await see('Published as revision 2.');
await publish('shop.yaml', 'limit: 4');
await see('Someone else has published a newer version.');
await click('Load it');
await page.getByLabel('Compare revision 1').click();
await page.getByLabel('With revision').selectOption('2');
await page.getByRole('dialog').getByText('+ limit: 3').waitFor();
await click('Close');
await confirm('Restore revision 1', 'Restore');
await see('Someone else has published a newer version.');
assert.equal(await read('shop.yaml'), 'limit: 1\nprice: 2\n');
await shot('config');
await checkAccessibility('an edited configuration');

await click('Load it');
await page.getByText('Gray release to selected clients').click();
await content().fill('limit: 9');
await page.getByLabel('Gray release name').fill('trial');
await page.getByLabel('Value', { exact: true }).fill('100');
await see('It reaches 0 of 0 applications that listen now.');
await click('Publish for them');
await see('100 % of all clients');
assert.equal(await read('shop.yaml'), 'limit: 9');
await confirm('Publish trial for all', 'Publish for all');
await page.getByText('Gray releases').waitFor({ state: 'detached' });
assert.equal(await read('shop.yaml'), 'limit: 9');

await open('configs');
const [download] = await Promise.all([page.waitForEvent('download'), click('Export')]);
const file = `${folder}/configs.zip`;
await download.saveAs(file);
await publish('shop.yaml', 'limit: 10');
await click('Import');
const dialog = page.getByRole('dialog');
await dialog.getByLabel('File').setInputFiles(file);
await dialog.getByLabel('Existing configurations').selectOption({ label: 'replace them' });
await click('Preview');
await see('replaced');
await dialog.getByRole('button', { name: 'Import' }).click();
await dialog.waitFor({ state: 'detached' });
assert.equal(await read('shop.yaml'), 'limit: 9');

await click('Import');
const dump = "insert into config_info(data_id, group_id, type, content) values ('dumped.yaml', '', 'yaml', 'a: [1');";
await dialog.getByLabel('File').setInputFiles({ name: 'nacos.sql', mimeType: 'text/plain', buffer: Buffer.from(dump) });
await click('Preview');
await click('Publish anyway');
await dialog.waitFor({ state: 'detached' });
await open('config/public/DEFAULT_GROUP/dumped.yaml');
await click('Check');
await see(/expected: valid yaml/);
await page.getByLabel('Type').selectOption('text');
await click('Check');
await see('The syntax was not checked.');
