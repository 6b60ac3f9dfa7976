// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The dialogs warn before a write that is likely a mistake. An application listens to shop.yaml and rejects a limit of 900.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, http, open, page, register, see, shot } from './browser.mjs';
import { publishDraft, setContent } from './editing.mjs';

const SHOP = 'public/DEFAULT_GROUP/shop.yaml';
const dialog = page.getByRole('dialog');
const confirm = (name) => dialog.getByRole('button', { name, exact: true }).click();
const warns = (text) => dialog.getByText(text).waitFor();

async function startRollout(key, content) {
  const started = await fetch(`${base}/roster.v1.Config/StartRollout`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ publish: { key, content }, steps: '50%:1h' }),
  });
  assert.ok(started.ok);
}

await open(`config/${SHOP}`);
await setContent(page, 'limit: 900');
await publishDraft(page);
await see(`Updated ${SHOP}. Published as revision 2.`);
await click('Restore the previous content');
await confirm('Restore');
await see('Revision 3 has 1 listener. Applied: 1.');

await startRollout({ dataId: 'shop.yaml' }, 'limit: 6');
await open(`config/${SHOP}?tab=history`);
await click('Restore revision 2');
await warns('Listeners rejected this content in revision 2');
await warns('This undoes a rollback: revision 3');
await warns('This ends the running canary rollout.');
await checkAccessibility('the warnings of a restore');
await shot('writes-restore');
await page.keyboard.press('Escape');

await open('configs?namespace=public');
await click('Import');
const exported = await fetch(`${base}/nacos/v3/admin/cs/config/export?namespaceId=public`);
await dialog.getByLabel('File').setInputFiles(
  { name: 'configs.zip', mimeType: 'application/zip', buffer: Buffer.from(await exported.arrayBuffer()) });
await dialog.getByLabel('Group').fill('DEFAULT');
await confirm('Preview');
await warns(`Did you mean ${SHOP}?`);
await shot('writes-import');
await page.keyboard.press('Escape');

await open('config/public/DEFAULT_GROUP/shop.yml');
await setContent(page, 'limit: 7');
await click('Publish');
await warns(`Did you mean ${SHOP}?`);
await shot('writes-similar');
await page.keyboard.press('Escape');

await http('POST', '/nacos/v1/cs/configs', { dataId: 'shop.json', group: 'DEFAULT_GROUP', tenant: 'test', content: '{}' });
await http('DELETE', '/nacos/v1/cs/configs?dataId=shop.json&group=DEFAULT_GROUP&tenant=test');
await startRollout({ namespace: 'test', dataId: 'shop.json' }, '[]');
await open('configs?namespace=test');
await page.getByLabel('Only deleted').check();
await click('Restore shop.json');
await warns('This ends the running canary rollout.');
await shot('writes-undelete');
await page.keyboard.press('Escape');

// A server that cannot give the warnings still accepts the write.
await page.route('**/GetWriteWarnings', (route) => route.fulfill({ status: 404 }));
await open('config/public/DEFAULT_GROUP/shop.yml');
await publishDraft(page);
await see('Created public/DEFAULT_GROUP/shop.yml.');
await shot('writes-created');

await register('orders', '127.0.0.9');
await open('service/public/DEFAULT_GROUP/orders');
await page.getByRole('row').filter({ hasText: '127.0.0.9' }).getByRole('checkbox').check();
await click('Change');
await dialog.getByLabel('Weight').fill('0');
await warns('This leaves no healthy instance.');
await shot('writes-weight');
await dialog.getByLabel('Weight').fill('0.5');
await dialog.getByText('This leaves no healthy instance.').waitFor({ state: 'detached' });
