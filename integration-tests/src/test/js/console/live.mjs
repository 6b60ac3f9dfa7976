// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Changes appear by themselves; an operator disables, drains and enables an instance.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, confirm, http, open, page, publish, read, register, see, shot } from './browser.mjs';

await register('orders', '10.0.0.1');
await open('service/public/DEFAULT_GROUP/orders');
await see('10.0.0.1:8080');
const delays = [];
for (let i = 2; i < 12; i++) {
  // Within the page, because the test program itself notices changes late.
  const shown = page.evaluate((text) => new Promise((resolve) => {
    const check = () => document.body.textContent.includes(text) && resolve(Date.now());
    new MutationObserver(check).observe(document.body, { subtree: true, childList: true, characterData: true });
  }), `10.0.0.${i}:8080`);
  await register('orders', `10.0.0.${i}`);
  const registered = Date.now();
  delays.push(await shown - registered);
  await page.waitForTimeout(300);
}
delays.sort((a, b) => a - b);
console.log(`a change is on the page after ${Math.round(delays[5])} ms (median), ${Math.round(delays[9])} ms (longest)`);
const listed = async () => JSON.parse(await http('GET', '/nacos/v1/ns/instance/list?serviceName=orders')).hosts.length;
await page.getByLabel('Select 10.0.0.1:8080').check();
await confirm('Disable', 'Disable');
await see(/^disabled$/);
assert.equal(await listed(), 10);
await confirm('Enable', 'Enable');
await page.getByText(/^disabled$/).waitFor({ state: 'detached' });
assert.equal(await listed(), 11);
assert.ok(await page.getByRole('button', { name: 'Remove override' }).isDisabled());
await click('Drain');
await page.getByRole('dialog').getByRole('button', { name: 'Drain' }).click();
await see(/All subscribers have the new list/);
await see(/^The drain expires when the instance has been gone for \d+ s\.$/);
assert.equal(await listed(), 10);
await click('Close');
await click('Explain: 10.0.0.1:8080');
await see('Consumers do not receive it, because it is drained.');
await page.keyboard.press('Escape');
await page.getByRole('tab', { name: 'Recent changes' }).click();
await see('changed by an operator');
await page.getByLabel('The list at an earlier time').fill(await page.evaluate(() => {
  // After the next second begins, in the time zone of the browser.
  const time = new Date(Date.now() + 1000);
  return new Date(time.getTime() - time.getTimezoneOffset() * 60000).toISOString().slice(0, 19);
}));
await click('Show');
await see(/^10 instances at /);
await shot('changes');
await page.getByText('The same on the command line').click();
await see(/roster drain orders 10.0.0.1:8080/);

await page.setViewportSize({ width: 1366, height: 768 });
await page.getByRole('tab', { name: 'Instances' }).click();
await page.getByLabel('Select 10.0.0.1:8080').uncheck();
await page.getByLabel('Select 10.0.0.2:8080').check();
await click('Drain');
await page.getByLabel('Reason').fill('new disk');
await page.getByLabel('Hold:').check();
await shot('drain');
await page.getByRole('dialog').getByRole('button', { name: 'Drain' }).click();
await see(/All subscribers have the new list/);
assert.equal(await page.getByText('The drain expires').count(), 0);
await click('Close');
await see(/roster drain orders 10.0.0.2:8080 .* --hold '--reason=new disk'/);
await open('deployments');
await page.getByRole('row', { name: /10.0.0.2:8080.*when you undrain it.*new disk/ }).waitFor();
await open('service/public/DEFAULT_GROUP/orders');
await page.getByLabel('Select 10.0.0.2:8080').check();
await confirm('Enable', 'Enable');
await page.getByRole('dialog').waitFor({ state: 'detached' });
assert.equal(await listed(), 10);

await open('namespaces');
await page.getByLabel('ID').fill('staging');
await page.getByLabel('Name', { exact: true }).fill('Staging');
await page.getByLabel('Description').fill('for trials');
await click('Save');
const staging = page.getByRole('row', { name: 'Edit staging' });
await staging.waitFor();
await page.getByLabel('ID').fill('staging');
await click('Save');
await see('namespace staging already exists');
await click('Edit staging');
assert.equal(await page.getByLabel('Description').inputValue(), 'for trials');
await http('PUT', '/nacos/v1/console/namespaces', { namespace: 'staging', namespaceShowName: 'Renamed' });
await page.getByLabel('Inherits from').selectOption('public');
await click('Save');
await see('was changed or deleted after it was read');
await staging.getByText('Renamed').waitFor();
await click('Edit staging');
await page.getByLabel('Inherits from').selectOption('public');
await click('Save');
await staging.getByText('public').waitFor();
assert.deepEqual((await staging.getByRole('cell').allTextContents()).slice(0, 4), ['staging', 'Renamed', 'for trials', 'public']);
await confirm('Delete staging', 'Delete');
await page.getByRole('button', { name: 'Delete staging' }).waitFor({ state: 'detached' });

await http('POST', '/nacos/v1/console/namespaces', { customNamespaceId: 'used', namespaceName: 'used' });
const listener = new AbortController();
const poll = fetch(`${base}/nacos/v1/cs/configs/listener`, {
  method: 'POST',
  headers: { 'Long-Pulling-Timeout': '120000' },
  body: new URLSearchParams({ 'Listening-Configs': 'ledger\x02DEFAULT_GROUP\x02\x02used\x01' }),
  signal: listener.signal,
});
await page.reload();
await click('Delete used');
await page.getByRole('dialog').getByRole('cell', { name: 'ledger' }).waitFor();
await checkAccessibility('a namespace in use');
listener.abort();
await assert.rejects(poll);
await click('Delete anyway');
await page.getByRole('button', { name: 'Delete used' }).waitFor({ state: 'detached' });

await publish('mistake.yaml', 'limit: 7');
await http('DELETE', '/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=mistake.yaml');
await open('configs');
await page.getByLabel('Only deleted').check();
await confirm('Restore mistake.yaml', 'Restore');
await page.getByRole('link', { name: 'mistake.yaml' }).waitFor({ state: 'detached' });
assert.equal(await read('mistake.yaml'), 'limit: 7');
