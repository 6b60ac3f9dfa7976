// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Results last as long as they are true, and states and errors use true words.
import assert from 'node:assert/strict';
import { call, click, confirm, open, page, publish, register, see, shot } from './browser.mjs';

const dialog = page.getByRole('dialog');
const press = (name) => dialog.getByRole('button', { name, exact: true, disabled: false }).press('Enter');
const gone = (text) => page.getByText(text).first().waitFor({ state: 'detached' });
const service = { name: 'orders' };
const instance = { ip: '127.0.1.1', port: 8080 };
const STOP = 'then stop the application';

async function dryRun(zone) {
  await open('deployments');
  await page.getByLabel('Drain by').selectOption('zone');
  await page.locator('[name=value]').fill(zone);
  await click('Dry run');
  await see('This is a dry run.');
}

await page.setViewportSize({ width: 1280, height: 800 });
await register('orders', '127.0.1.1', { zone: 'a' });
await register('orders', '127.0.1.2', { zone: 'b' });
for (const undrain of [() => confirm('Undrain a', 'Undrain'), () => call('Drains/Undrain', { selector: { zone: 'a' } })]) {
  await dryRun('a');
  await confirm('Drain', 'Drain');
  await see(STOP);
  await undrain();
  await gone(STOP);
}
await see('Not all of these instances are drained any more');

await open('service/public/DEFAULT_GROUP/orders');
await page.getByLabel('Select 127.0.1.1:8080').check();
await click('Drain');
await press('Drain');
await see(STOP);
await call('Drains/Undrain', { selector: { instance: { service, key: instance } } });
await see('Not all of these instances are drained any more');
assert.equal(await dialog.getByText(/^done$|then stop/).count(), 0);
await click('Close');

// Metadata
async function change(key, value, removes = false) {
  await dialog.getByLabel('Metadata key').fill(key);
  await dialog.getByLabel('Value', { exact: true }).fill(value);
  await dialog.getByLabel('Remove this key').setChecked(removes);
  await press('Change');
}
await call('Operator/SetOverride', { service, instance, weight: 3 });
await page.getByRole('cell', { name: '3', exact: true }).waitFor();
await click('Change');
await change('roster.drained.zone', 'a');
await see('The key roster.drained.zone is reserved for drains.');
await change('zone', '', true);
await see('No override has set zone.');
await change(' version ', ' 2 ');
await page.getByRole('cell', { name: /^version=2 / }).waitFor();
await dialog.waitFor({ state: 'detached' });
await click('Change');
await change('version', '', true);
await gone('version=2');
await page.getByRole('cell', { name: '3', exact: true }).waitFor();
await click('Deregister');
await see('can register them again within seconds');
await click('Close');

// Dry runs
await register('broken', '127.0.1.3', { zone: 'c' }, { healthy: false });
for (let i = 0; i < 30; i++) await register(`providers:com.example.${'warehouse.'.repeat(i ? 1 : 14)}Api${i}::`, '127.0.1.4', { zone: 'c' });
await dryRun('c');
await page.getByRole('row', { name: /broken.*last resort/ }).waitFor();
await register('late', '127.0.1.5', { zone: 'c' });
await page.getByRole('link', { name: 'late' }).waitFor();
await click('Drain');
await dialog.getByText(/No healthy instance will be left in: .* and 21 more$/).waitFor();
await click('Close');
await page.getByLabel('Drain by').selectOption('ip');
await page.getByPlaceholder('IP or IP:port').waitFor();
await open('services');
await see('broken');
await shot('long-name');
assert.ok(await page.getByRole('region', { name: 'Services' }).evaluate((table) => table.scrollWidth <= table.clientWidth));

// Rollouts
const key = { dataId: 'shop.yaml' };
const start = (content) => call('Config/StartRollout', { publish: { key, content }, steps: '100%:1h' });
await publish('shop.yaml', 'limit: 1');
await start('limit: 2');
await call('Config/PauseRollout', { key });
await open('configs');
await see('rollout paused');
await publish('shop.yaml', 'limit: 2');
await open('config/public/DEFAULT_GROUP/shop.yaml');
await page.locator('.CodeMirror').waitFor();
assert.equal(await page.getByLabel('Type').getByText('automatic').count(), 0, 'a publish cannot remove the type');
await page.getByRole('tab', { name: 'History' }).click();
await page.getByRole('tabpanel').getByText('Ended early, because the stable version was published').waitFor();
await start('limit: 3');
await call('Config/EndRollout', { key });
await page.locator('main > .rollout', { hasText: 'Rolled back' }).waitFor();
await call('Config/Publish', { key, content: 'limit: 4', gray: 'trial', rule: { percent: 5 } });
await page.locator('main > .rollout').waitFor({ state: 'detached' });
await start('limit: 5');
await call('Config/EndRollout', { key, finish: true });
await see('Published for all;');
await see('finished by an operator');
await page.getByRole('row', { name: /127\.0\.0\.1.*current/ }).waitFor();

// Errors name the fields of the form, in both languages.
for (const [language, button, errors] of [
  ['en', 'New configuration',
    [/^Name \(data ID\): "my app.yaml" is not valid\. Expected: ASCII letters/, /^Slow start duration: "soon" is not valid\. Expected: a time/]],
  ['zh', '新建配置', [/"my app.yaml" 无效。应为：ASCII 字母/, /"soon" 无效。应为：时长/]],
]) {
  await page.evaluate((code) => localStorage.setItem('language', code), language);
  await open('configs?namespace=public');
  await page.reload();
  await click(button);
  await dialog.locator('[name=dataId]').fill('my app.yaml');
  await page.keyboard.press('Enter');
  await see(errors[0]);
  await open('service/public/DEFAULT_GROUP/orders?tab=settings');
  await page.locator('[name="roster.slow-start"]').fill('soon');
  await page.keyboard.press('Enter');
  await see(errors[1]);
}
