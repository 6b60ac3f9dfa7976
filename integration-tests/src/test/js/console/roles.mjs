// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Only what a role permits is offered; the server refuses the rest.
import assert from 'node:assert/strict';
import { base, checkAccessibility, click, confirm, open, page, see, selectNamespace, shot } from './browser.mjs';
import { setContent } from './editing.mjs';

await page.clock.install();
await page.goto(`${base}/ui/`);
const logIn = async (user, password) => {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await click('Log in');
};
await logIn('reader', 'wrong');
await see('unknown user or wrong password');
await checkAccessibility('login');
await shot('login');
await logIn('reader', 'secret');
await page.getByRole('link', { name: 'Services', exact: true }).click();
await page.getByRole('heading', { name: 'Services', exact: true }).waitFor();
assert.equal(await page.getByRole('link', { name: 'Clients' }).count(), 0);
assert.equal(await page.evaluate(() => document.cookie), '', 'scripts cannot read the token');
const status = await page.evaluate(async () => (await fetch('/roster.v1.Operator/GetServer', {
  method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}',
})).status);
assert.equal(status, 403);

// The token lifetime is 200 seconds.
const [renewal] = await Promise.all([page.waitForResponse('**/ui/session'), page.clock.fastForward(50_000)]);
assert.match(await renewal.headerValue('set-cookie'), /Max-Age=200;/);

// These users may not list namespaces.
const selector = page.getByLabel('Selected namespace');
await selector.selectOption({ label: 'Another namespace…' });
await page.locator('dialog input:focus').fill('test');
await page.keyboard.press('Enter');
await page.waitForURL(/#\/services\?namespace=test$/);
await open('configs');
await click('Log out');
for (const [user, namespaces] of [['tester', ['staging', 'test']], ['configurer', ['staging']]]) {
  await logIn(user, 'secret');
  await selector.waitFor();
  assert.deepEqual(await selector.locator('option').allTextContents(), ['All namespaces', ...namespaces]);
  await selectNamespace(namespaces.at(-1));
  assert.equal(await page.getByRole('link', { name: 'Traffic' }).count(), user === 'tester' ? 1 : 0);
  await selectNamespace('');
  await click('Log out');
}
await logIn('operator', 'secret');
await open('config/public/DEFAULT_GROUP/shop.yaml');
await setContent(page, 'password: secret');
const drafts = () => page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith('draft ')).length);
assert.equal(await drafts(), 1);
await click('Log out');
await page.getByLabel('Password', { exact: true }).waitFor();
assert.equal(await drafts(), 0, 'the next user of the browser must not find drafts');
await logIn('operator', 'secret');
await page.getByRole('link', { name: 'Access' }).waitFor();
await open('access');
const dialog = page.getByRole('dialog');
const save = async (name) => {
  await dialog.getByLabel('Name', { exact: true }).fill(name);
  await click('Save');
  await page.getByLabel(`Change ${name}`).first().waitFor();
  await dialog.waitFor({ state: 'detached' });
};
await click('New role');
await dialog.getByLabel('Permissions').selectOption('ROLE_WRITE');
await dialog.getByLabel('Or configuration prefix').fill('G/shop');
assert.equal(await dialog.getByLabel('Namespace').inputValue(), '', 'no default while all are selected');
await dialog.getByLabel('Namespace').fill('public');
await click('Add a permission');
await save('shop');
await click('New user');
await dialog.getByLabel('Password').fill('secret');
await dialog.getByLabel('shop', { exact: true }).check();
await dialog.getByLabel('ROLE_ADMIN').check();
await checkAccessibility('a new user');
await save('developer');
await shot('access');
await see('ROLE_ADMIN: operate in *; shop: write in public (Configurations: G/shop*)');
for (const [form, name] of [['New role', 'shop'], ['New user', 'developer']]) {
  await click(form);
  await dialog.getByLabel('Name', { exact: true }).fill(name);
  if (form === 'New user') await dialog.getByLabel('Password').fill('other');
  await click('Save');
  await dialog.getByText(`${name} already exists`).waitFor();
  await click('Close');
  await dialog.waitFor({ state: 'detached' });
}

// Another operator removes a role while the dialog is open.
await click('Change developer');
assert.equal(await page.evaluate(async () => (await fetch('/roster.v1.Operator/SetUser', {
  method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"name":"developer","roles":["shop"]}',
})).status), 200);
await dialog.getByLabel('Password').fill('other');
await click('Save');
await dialog.getByText('was changed or deleted after it was read').waitFor();
await click('Close');
await page.getByText('ROLE_ADMIN: operate in *; shop').waitFor({ state: 'detached' });
await click('Change developer');
await dialog.getByLabel('Password').fill('other');
const [newPassword] = await Promise.all([page.waitForRequest('**/SetUser'), click('Save')]);
assert.deepEqual(Object.keys(newPassword.postDataJSON()), ['name', 'password', 'expectedRevision']);
await dialog.waitFor({ state: 'detached' });
await click('Change shop');
await dialog.getByRole('button', { name: /^Remove/ }).click();
await click('Save');
await see('shop: -');
await confirm('Delete developer', 'Delete');
await page.getByLabel('Change developer').waitFor({ state: 'detached' });
await page.getByLabel('Name', { exact: true }).fill('prometheus');
await page.getByLabel('Namespace', { exact: true }).fill('*');
await click('Create');
const token = await page.locator('[role=status] code').textContent();
const metrics = async () => {
  const answer = await fetch(`${base}/metrics`, { headers: { Authorization: `Bearer ${token}` } });
  await answer.text();
  return answer.status;
};
assert.equal(await metrics(), 200);
await confirm('Revoke prometheus', 'Revoke');
await page.getByLabel('Revoke prometheus').waitFor({ state: 'detached' });
assert.notEqual(await metrics(), 200);
await page.getByLabel('Old password').fill('secret');
await page.getByLabel('New password').fill('better');
await page.getByLabel('Repeat password').fill('better');
await click('Change');
await page.getByLabel('Password', { exact: true }).waitFor();
await logIn('operator', 'better');
await open('audit');
await see('DeleteToken');
await see('logout');
await shot('audit-events');
await page.getByLabel('Search', { exact: true }).fill('changepassword');
await page.keyboard.press('Enter');
await page.getByText('DeleteToken').waitFor({ state: 'detached' });
await see('ChangePassword');
await page.getByLabel('Kind').selectOption('KIND_ACCESS');
await see('No event matches.');
