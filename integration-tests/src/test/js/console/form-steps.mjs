// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The steps of the table writes.txt. Each gets the namespace of its row, changes one value in a form, and returns when
// the server has accepted the change.
import assert from 'node:assert/strict';
import { base, browser, click, confirm, open, page, see } from './browser.mjs';
import { publishDraft, setContent } from './editing.mjs';

const dialog = page.getByRole('dialog');
const closed = () => dialog.waitFor({ state: 'detached' });
/** A dialog grows when its responses arrive, so a click could miss the button. */
const press = (within, name) => within.getByRole('button', { name, exact: true, disabled: false }).press('Enter');
const openService = (namespace, tab) => open(`service/${namespace}/DEFAULT_GROUP/db?tab=${tab}`);
const openConfig = (namespace, tab, dataId = 'app') => open(`config/${namespace}/DEFAULT_GROUP/${dataId}?tab=${tab}`);

/** Runs an action, and waits for the success of its call. */
async function calling(method, action) {
  const [response] = await Promise.all([page.waitForResponse(`**/roster.v1.${method}`), action()]);
  assert.ok(response.ok(), await response.text());
}

export async function newNamespace(_, id) {
  await open('namespaces');
  await page.getByLabel('ID', { exact: true }).fill(id);
  await calling('Operator/SetNamespace', () => click('Save'));
}

export async function editNamespace(namespace, label, value) {
  await open('namespaces');
  await click(`Edit ${namespace}`);
  await page.locator('[name=name]:focus').waitFor();
  await page.getByLabel(label, { exact: true }).fill(value);
  await calling('Operator/SetNamespace', () => click('Save'));
}

export async function newToken(namespace, name) {
  await open('access');
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.getByLabel('Namespace', { exact: true }).fill(namespace);
  await calling('Operator/CreateToken', () => click('Create'));
}

export async function addGrant(_, userOrRole, permission, namespace) {
  await open('access');
  await click(`Change ${userOrRole}`);
  await dialog.getByLabel('Permissions').selectOption({ label: permission });
  await dialog.getByLabel('Namespace', { exact: true }).fill(namespace);
  await press(dialog, 'Add a permission');
  await dialog.getByRole('button', { name: `Remove ${permission} in ${namespace}` }).waitFor();
  await press(dialog, 'Save');
  await closed();
}

export async function setPassword(_, user) {
  await open('access');
  await click(`Change ${user}`);
  await dialog.getByLabel('Password', { exact: true }).fill('second');
  await calling('Operator/SetUser', () => press(dialog, 'Save'));
}

export async function changeOwnPassword(_, user) {
  const own = await browser.newPage({ locale: 'en-US' });
  await own.goto(`${base}/ui/#/access`);
  await own.getByLabel('User', { exact: true }).fill(user);
  await own.getByLabel('Password', { exact: true }).fill('first');
  await press(own, 'Log in');
  await own.getByLabel('Old password').fill('first');
  await own.getByLabel('New password').fill('second');
  await own.getByLabel('Repeat password').fill('second');
  await Promise.all([own.waitForResponse('**/ChangePassword'), press(own, 'Change')]);
  await own.close();
}

export async function serviceSetting(namespace, label, value) {
  await openService(namespace, 'settings');
  await page.getByLabel(label).fill(value);
  await calling('Operator/SetService', () => click('Save'));
}

export async function deleteService(namespace) {
  await openService(namespace, 'settings');
  await calling('Operator/DeleteService', () => confirm('Delete db', 'Delete'));
}

async function openAction(namespace, port, action) {
  await openService(namespace, 'instances');
  await page.getByLabel(`Select 127.0.0.9:${port}`).check();
  await click(action);
}

export async function instanceAction(namespace, port, ...words) {
  const action = words.join(' ');
  await openAction(namespace, port, action);
  await press(dialog, action);
  await (action === 'Drain' ? dialog.getByText('done', { exact: true }).waitFor() : closed());
}

export async function changeInstance(namespace, ...fields) {
  await openAction(namespace, 1, 'Change');
  for (const [name, value] of fields.map((each) => each.split('='))) await dialog.locator(`[name=${name}]`).fill(value);
  await press(dialog, 'Change');
  await closed();
}

export async function drainZone(namespace, zone) {
  await open(`deployments?namespace=${namespace}`);
  await page.getByLabel('Drain by').selectOption('zone');
  await page.locator('[name=value]').fill(zone);
  await click('Dry run');
  await calling('Drains/Drain', () => confirm('Drain', 'Drain'));
}

export async function undrainZone(namespace, zone) {
  await open(`deployments?namespace=${namespace}`);
  await calling('Drains/Undrain', () => confirm(`Undrain ${zone}`, 'Undrain'));
}

export async function publish(namespace, dataId, content) {
  await openConfig(namespace, 'content', dataId);
  await setContent(page, content);
  await publishDraft(page);
}

export async function newConfig(namespace, dataId, content) {
  await open(`configs?namespace=${namespace}`);
  await click('New configuration');
  await dialog.getByLabel('Name (data ID)').fill(dataId);
  await press(dialog, 'Continue');
  await setContent(page, content);
  await publishDraft(page);
}

async function review(namespace, content, audience) {
  await openConfig(namespace, 'content');
  await setContent(page, content);
  await click('Publish');
  await dialog.getByLabel(audience).check();
}

export async function publishGray(namespace, content, name, label) {
  await review(namespace, content, 'Gray version for selected clients');
  await dialog.getByLabel('Gray version name').fill(name);
  await dialog.locator('[name=kind]').selectOption('label');
  await dialog.locator('[name=value]').fill(label);
  await press(dialog, 'Publish the gray version');
  await closed();
}

export async function startRollout(namespace, content) {
  await review(namespace, content, 'Canary rollout');
  await press(dialog, 'Start the rollout');
  await closed();
}

export async function promoteGray(namespace, name) {
  await openConfig(namespace, 'gray');
  await click(`Publish ${name} for all`);
  await press(dialog, 'Publish for all');
  await closed();
}

export async function endGray(namespace, name) {
  await openConfig(namespace, 'gray');
  await calling('Config/Delete', () => confirm(`End ${name}`, 'End'));
}

export async function restoreFirst(namespace) {
  await openConfig(namespace, 'history');
  await page.getByRole('button', { name: 'Restore revision' }).last().click();
  await calling('Config/Rollback', () => press(dialog, 'Restore'));
}

export async function deleteConfig(namespace) {
  await openConfig(namespace, 'content');
  await click('Delete app');
  await calling('Config/Delete', () => press(dialog, 'Delete'));
}

export async function deleteSelected(namespace) {
  await open(`configs?namespace=${namespace}`);
  await page.getByLabel('Select app').check();
  await click('Delete selected');
  await calling('Config/Delete', () => press(dialog, 'Delete 1'));
}

export async function copyFrom(namespace, source) {
  await openConfig(source, 'compare');
  await page.getByLabel('Target namespace').selectOption(namespace);
  await click('Compare');
  await press(page, `Copy to ${namespace}`);
  await see('Done: 1. Failed: 0.');
}

export async function importArchive(namespace, archive) {
  await open(`configs?namespace=${namespace}`);
  await click('Import');
  const file = { name: 'configs.zip', mimeType: 'application/zip', buffer: Buffer.from(archive, 'base64') };
  await dialog.getByLabel('File').setInputFiles(file);
  await dialog.getByLabel('Existing configurations').selectOption('EXISTING_CONFIGS_REPLACE');
  await press(dialog, 'Preview');
  await press(dialog, 'Import');
  await see(`Imported into ${namespace}`);
}
