// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A service of 12 instances: one screen, actions on several instances by keyboard, and a colleague's changes.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, http, open, page, register, see, shot } from './browser.mjs';

/** A call of a colleague. */
async function call(method, request = {}) {
  const body = JSON.stringify({ service: { name: 'orders' }, ...request });
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(`${base}/roster.v1.${method}`, { method: 'POST', headers, body });
  assert.ok(response.ok, await response.clone().text());
  return response.json();
}

const override = (ip, values) => call('Operator/SetOverride', { instance: { ip, port: 8080 }, ...values });
const overrideOf = async (ip) =>
  (await call('Operator/ListOverrides')).overrides?.find((each) => each.instance.ip === ip);
const listed = async () => (await call('Registry/GetService')).instances;
const dialog = page.getByRole('dialog');
const press = (within, name) => within.getByRole('button', { name, exact: true, disabled: false }).press('Enter');
const hasFocus = (text) => page.locator(':focus:not(main)', { hasText: text }).waitFor();
const closed = () => dialog.waitFor({ state: 'detached' });
/** Runs a step after the page has sent a call, and before the server gets it. */
const before = (method, step) =>
  page.route(`**/${method}`, (route) => step().then(() => route.continue()), { times: 1 });

for (let i = 1; i <= 12; i++) {
  await register('orders', `10.0.0.${i}`, { zone: 'a', commit: 'f'.repeat(200) }, { healthy: i !== 7 });
}
await open('services');
await page.getByRole('row').filter({ hasText: '1 unhealthy' }).getByRole('link', { name: 'orders' }).press('Enter');
await see('11 of 12 enabled instances healthy');
await see('registered as unhealthy');
assert.deepEqual(await page.locator('tbody strong').allTextContents(),
  [7, 1, 2, 3, 4, 5, 6, 8, 9, 10, 11, 12].map((i) => `10.0.0.${i}:8080`));
await press(page, 'Explain: 10.0.0.7:8080');
await dialog.getByText('Unhealthy: it is registered as unhealthy').waitFor();
assert.equal(await dialog.getByRole('listitem').first().innerText(), 'it is registered as unhealthy');
await page.keyboard.press('Escape');
await hasFocus('Explain');

for (const i of [1, 2]) await page.getByLabel(`Select 10.0.0.${i}:8080`).press('Space');
await see('2 selected');
assert.deepEqual(await page.locator('html').evaluate((all) => [all.scrollWidth, all.scrollHeight]), [1366, 900]);
assert.ok(await page.getByRole('region', { name: 'Instances' })
  .evaluate((table) => table.scrollWidth <= table.clientWidth && table.scrollHeight <= table.clientHeight));
await checkAccessibility('selected instances');
await shot('service');
for (const [action, instances] of [['Disable', 10], ['Enable', 12]]) {
  await press(page, action);
  await dialog.getByText('Namespace: public').waitFor();
  await press(dialog, action);
  await closed();
  await hasFocus(action);
  assert.equal(await listed(), instances);
}

// The same value is a conflict for its instance only. Another key stays, however late it is set.
await press(page, 'Change');
await dialog.locator('[name=weight]:focus').fill('3');
await dialog.getByLabel('Metadata key').fill('tier');
await dialog.getByLabel('Value').fill('gold');
await override('10.0.0.2', { weight: 5 });
// The dialog sends the requests for both instances at the same time.
await page.route('**/SetOverride', async (route) => {
  if (route.request().postDataJSON().instance.ip === '10.0.0.1') await override('10.0.0.1', { metadata: { team: 'shop' } });
  await route.continue();
});
await page.keyboard.press('Enter');
await dialog.getByRole('listitem').filter({ hasText: '10.0.0.1:' }).getByText('done').waitFor();
await dialog.getByRole('listitem').filter({ hasText: '10.0.0.2:' }).getByText('the override: weight=5').waitFor();
assert.deepEqual((await overrideOf('10.0.0.1')).metadata, { team: 'shop', tier: 'gold' });
assert.equal((await overrideOf('10.0.0.2')).weight, 5);
await page.unroute('**/SetOverride');
await checkAccessibility('a partial failure');
await shot('service-conflict');
await click('Close');

await page.getByRole('cell', { name: '3', exact: true }).waitFor();
await press(page, 'Remove override');
await override('10.0.0.2', { enabled: false });
await press(dialog, 'Remove override');
await dialog.getByText('done').waitFor();
await see('the override: enabled=false weight=5');
assert.equal(await overrideOf('10.0.0.1'), undefined);
await click('Close');

await call('Operator/Drain', { instance: { ip: '10.0.0.2', port: 8080 }, hold: true });
await see(/^drained$/);
await press(page, 'Enable');
await see('Does not apply to: 10.0.0.1:8080');
await press(dialog, 'Enable');
await closed();
assert.equal(await listed(), 12);
assert.equal((await overrideOf('10.0.0.2')).weight, 5);
assert.equal((await overrideOf('10.0.0.2')).enabled, undefined);

// The removal of an override leaves the drain.
await call('Operator/Drain', { instance: { ip: '10.0.0.2', port: 8080 } });
await see(/^drained$/);
await press(page, 'Remove override');
await press(dialog, 'Remove override');
await closed();
assert.equal((await overrideOf('10.0.0.2')).weight, undefined);
assert.equal(await listed(), 11);
await press(page, 'Enable');
await press(dialog, 'Enable');
await closed();
assert.equal(await overrideOf('10.0.0.2'), undefined);

// A change of one key keeps the others.
await override('10.0.0.1', { metadata: { team: 'shop' } });
await press(page, 'Change');
await dialog.getByLabel('Metadata key').fill('tier');
await dialog.getByLabel('Value').fill('silver');
await page.keyboard.press('Enter');
await closed();
assert.deepEqual((await overrideOf('10.0.0.1')).metadata, { team: 'shop', tier: 'silver' });

// A colleague takes other instances out: behind the dialog, and then after the page's own check.
await press(page, 'Drain');
await see('Healthy instances afterwards: 9');
await override('10.0.0.3', { weight: 0 });
await press(dialog, 'Drain');
await see('Healthy instances afterwards: 8');
await see('The effect has changed.');
assert.equal(await listed(), 12);
await page.route('**/Drain', async (route) => {
  for (const ip of ['10.0.0.4', '10.0.0.5']) await override(ip, { weight: 0 });
  await route.continue();
});
await press(dialog, 'Drain');
await see('Healthy instances afterwards: 6');
assert.equal(await listed(), 12);
await page.unroute('**/Drain');
await click('Close');

// An instance that registers behind the dialog is not drained.
await page.getByLabel('Select all rows').press('Space');
await see('12 selected');
await press(page, 'Drain');
await see('This leaves no healthy instance.');
await register('orders', '10.0.0.13');
await see('10.0.0.13:8080');
await press(dialog, 'Drain');
await hasFocus('All subscribers have the new list.');
assert.equal(await listed(), 1);
await click('Close');

await page.getByRole('tab', { name: 'Settings' }).press('Enter');
await page.getByLabel('Protection threshold').fill('0.3');
await page.getByLabel('Slow start duration').fill('30s');
const theirs = { protectionThreshold: 0.6, declaration: { metadata: { owner: 'shop', 'roster.same-zone': '2' } } };
await before('SetService', () => call('Operator/SetService', theirs));
await press(page, 'Save');
await see('Someone else has changed this from "0" to "0.6".');
await page.locator('form > .error').waitFor();
await press(page, 'Save');
await see('Nothing was saved.');
assert.equal((await call('Registry/GetService')).protectionThreshold, 0.6);
await checkAccessibility('a conflict of settings');
await shot('service-settings');
await press(page, 'Keep my value');
await page.keyboard.press('Enter');
await see('The settings are saved.');
const saved = await call('Registry/GetService');
assert.equal(saved.protectionThreshold, 0.3);
assert.deepEqual(saved.declaration.metadata, { ...theirs.declaration.metadata, 'roster.slow-start': '30s' });

await page.getByRole('tab', { name: 'Consumers' }).press('Enter');
await http('GET', '/nacos/v1/ns/instance/list?serviceName=orders');
await see('Last polled');
await see('1 of 1 subscriber has the current list.');
assert.equal(await page.getByRole('region', { name: 'Consumers' }).locator('tbody tr').count(), 1);

await override('10.0.0.13', { weight: 0 });
await page.getByRole('tab', { name: 'Dependencies' }).press('Enter');
for (const part of ['.service-title', '.graph-centre']) {
  await page.locator(part, { hasText: 'no calls: weight 0' }).waitFor();
}
