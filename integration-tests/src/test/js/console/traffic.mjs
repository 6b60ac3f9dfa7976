// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A person sets rules, rehearses and drains a zone, corrects an address, asks why, and rolls a configuration out.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { base, checkAccessibility, click, confirm, EVENT, http, open, page, publish, read, register, see, selectNamespace, shot } from './browser.mjs';
import { setContent } from './editing.mjs';

const list = async (query) => JSON.parse(await http('GET', `/nacos/v1/ns/instance/list?${query}`)).hosts.map((each) => each.ip);
await register('orders', '10.0.0.1', { zone: 'a' });
await register('billing', '127.0.0.9', { zone: 'b' });
await open('service/public/DEFAULT_GROUP/orders');
await page.getByRole('tab', { name: 'Settings' }).click();
await page.getByLabel('Slow start duration').fill('soon');
await click('Save');
await see('a time such as 60s');
await page.getByLabel('Slow start duration').fill('1h');
await page.getByLabel('Zone-aware routing').fill('1');
await click('Save');
await see('The settings are saved.');
await page.getByRole('tab', { name: 'Instances' }).click();
await register('orders', '10.0.0.2', { zone: 'b' });
await see('20 % of its weight');
await page.getByRole('button', { name: 'Explain' }).last().click();
await page.getByLabel('Zone or IP address of the consumer').fill('a');
await page.getByRole('dialog').getByRole('button', { name: 'Explain' }).click();
await see('receive only instances of their own zone');
await shot('rules');
await click('Close');

const inTest = 'serviceName=billing&namespaceId=test';
await http('POST', '/nacos/v1/console/namespaces', { customNamespaceId: 'test', namespaceName: 'test' });
await register('billing', '127.0.0.10', { zone: 'b' }, { namespaceId: 'test' });
await open('deployments');
async function previewZone() {
  await page.getByLabel('Drain by').selectOption('zone');
  await page.getByLabel('Zone', { exact: true }).fill('b');
  await page.getByLabel('Hold:').uncheck();
  await click('Dry run');
}
await previewZone();
await see('no healthy instance left');
await checkAccessibility('a rehearsal');
await selectNamespace('test');
await page.getByRole('button', { name: 'Drain', exact: true }).waitFor({ state: 'detached' });
await previewZone();
await click('Drain');
assert.match(await page.getByRole('dialog').innerText(), /Namespace: test.*Zone: b.*Instances to drain: 1\./s);
await page.getByRole('dialog').getByRole('button', { name: 'Drain' }).press('Enter');
await page.locator('p:focus', { hasText: 'Let running requests finish' }).waitFor();
assert.deepEqual(await list(inTest), []);
await page.getByText('roster drain --zone=b -n test --force').waitFor({ state: 'attached' });
await selectNamespace('');
await previewZone();
assert.deepEqual(await list('serviceName=billing'), ['127.0.0.9']);
// Consent to empty one service does not cover another.
for (const late of ['late1', 'late2']) {
  await click('Drain');
  await see('No healthy instance will be left in: billing (public/DEFAULT_GROUP)');
  await register(late, '127.0.0.12', { zone: 'b' });
  await page.getByRole('dialog').getByRole('button', { name: 'Drain' }).press('Enter');
  await page.getByRole('link', { name: late }).waitFor();
  await see('Not applied: the effect has changed.');
  assert.deepEqual(await list('serviceName=billing'), ['127.0.0.9']);
}
await confirm('Drain', 'Drain');
await see('Let running requests finish');
assert.deepEqual(await list('serviceName=billing'), []);
await page.getByRole('button', { name: 'Undrain b', exact: true }).waitFor();
await shot('deployments');
await page.unrouteAll();

await open('diagnosis');
await page.getByLabel('Consumer: IP address').fill('10.9.9.9');
await page.getByLabel('Called instance').fill('10.0.0.2:8080');
await click('Explain');
await see('the instance left traffic: it is drained');
await see('a record of a subscription');
// It registers another address than the one at which it listens.
const program = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1');
await once(program, 'listening');
const { port } = program.address();
await http('POST', '/nacos/v1/ns/instance', { serviceName: 'mail', ip: '127.0.0.8', port, metadata: '{"preserved.ip.delete.timeout":"3600000"}' });
const hint = page.getByText(`but can connect to 127.0.0.1:${port}`);
for (const end = Date.now() + EVENT; !await hint.count() && Date.now() < end; await page.waitForTimeout(200)) {
  await click('Check again: Addresses that may be wrong');
}
await checkAccessibility('the diagnosis');
await shot('diagnosis');
await selectNamespace('test');
await page.locator('section', { hasText: 'Addresses that may be wrong' }).locator('.table').waitFor();
assert.equal(await hint.count(), 0);
await page.getByLabel('Consumer: IP address').fill('10.9.9.9');
await page.getByLabel('Called instance').fill('10.0.0.2:8080');
await click('Explain');
await see('10.0.0.2:8080 is not in any recent instance list');
await selectNamespace('public');
await confirm(`Correct 127.0.0.8:${port}`, 'Correct');
await hint.waitFor({ state: 'detached' });
assert.deepEqual(await list('serviceName=mail'), ['127.0.0.1']);
program.close();

await open('deployments?namespace=test');
await confirm('Undrain b (test/DEFAULT_GROUP)', 'Undrain');
await page.locator('p:focus', { hasText: 'has ended' }).waitFor();
await see('None.');
await selectNamespace('');
assert.deepEqual(await list(inTest), ['127.0.0.10']);
assert.deepEqual(await list('serviceName=billing'), []);
execFileSync('roster', ['drain', '--zone=b', '-n', 'test', '--force', '--server', base]);
await page.reload();
await confirm('Undrain b', 'Undrain');
await page.getByRole('button', { name: 'Undrain b', exact: true }).waitFor({ state: 'detached' });
assert.deepEqual(await list(inTest), ['127.0.0.10']);
assert.deepEqual(await list('serviceName=billing'), ['127.0.0.9']);

await page.getByLabel('Drain by').selectOption('ip');
await register('ports', '127.0.0.12');
await register('ports', '127.0.0.12', {}, { port: 9090 });
await page.getByLabel('Host (IP address)', { exact: true }).fill('127.0.0.12:9090');
await click('Dry run');
await confirm('Drain', 'Drain');
await see('when you undrain it');
assert.deepEqual(await list('serviceName=ports'), ['127.0.0.12']);
await confirm('Undrain 127.0.0.12:9090', 'Undrain');
await see('None.');
assert.deepEqual(await list('serviceName=ports'), ['127.0.0.12', '127.0.0.12']);

await page.getByLabel('Drain by').selectOption('zone');
await page.getByLabel('Zone', { exact: true }).fill('b');
await page.getByLabel('Reason').fill('rewiring');
await click('Dry run');
await confirm('Drain', 'Drain');
await see('when you undrain it');
await register('billing', '127.0.0.11', { zone: 'b' });
assert.deepEqual(await list('serviceName=billing'), []);
execFileSync('roster', ['drain', 'billing', '127.0.0.11:8080', '--server', base]);
await page.reload();
await see('rewiring');
await selectNamespace('test');
await see('1 in test');
assert.equal(await page.getByRole('button', { name: 'Undrain' }).count(), 0);
await page.getByRole('link', { name: 'Show in all namespaces' }).click();
for (const name of ['Undrain billing 127.0.0.11:8080', 'Undrain b']) {
  await confirm(name, 'Undrain');
  await page.getByRole('button', { name, exact: true }).waitFor({ state: 'detached' });
}
assert.deepEqual(await list('serviceName=billing'), ['127.0.0.11', '127.0.0.9']);
await http('DELETE', '/nacos/v1/ns/instance?serviceName=billing&ip=127.0.0.11&port=8080');

await open('namespaces');
await page.getByLabel('ID', { exact: true }).fill('pr-7');
await page.getByLabel('Inherits from').selectOption('public');
await click('Save');
await page.getByRole('cell', { name: 'pr-7' }).first().waitFor();
assert.deepEqual(await list('serviceName=billing&namespaceId=pr-7'), ['127.0.0.9']);
await open('service/pr-7/DEFAULT_GROUP/billing');
await see('Consumers get the instances of the namespace public.');

await publish('orders.yaml', 'limit: 5');
await open('config/public/DEFAULT_GROUP/orders.yaml');
await setContent(page, 'limit: 6');
await click('Publish');
await page.getByLabel('Canary rollout').check();
await page.getByText('Exclusions and PromQL').press('Enter');
await page.getByLabel('Excluded clients').fill('user:batch');
await click('Start the rollout');
await see('no client that can take part is listening');
await click('Pause');
await page.getByRole('button', { name: 'Resume' }).waitFor();
await open('configs');
await page.getByRole('region', { name: 'Running rollouts' }).getByRole('link', { name: 'orders.yaml' }).click();
await click('Resume');
await page.getByRole('button', { name: 'Pause' }).waitFor();
await page.getByRole('cell', { name: 'batch' }).waitFor();
await checkAccessibility('a rollout');
await shot('rollout');
await confirm('Publish for all', 'Publish for all');
await see('Published for all; finished by an operator.');
assert.equal(await read('orders.yaml'), 'limit: 6');

// One process is an instance of two services.
await register('shop', '127.0.0.20', { zone: 'c' });
await register('providers:demo.Shop::', '127.0.0.20');
const warning = '127.0.0.20:8080 stays in traffic in providers:demo.Shop:: (public/DEFAULT_GROUP). '
  + 'Before you stop the application, run: roster drain --ip 127.0.0.20:8080 -n public';
await open('service/public/DEFAULT_GROUP/shop');
await page.getByLabel('Select 127.0.0.20:8080').check();
await confirm('Drain', 'Drain');
await see(warning);
await see('but the application may still get calls');
await click('Close');
await open('deployments');
await page.getByLabel('Drain by').selectOption('zone');
await page.getByLabel('Zone', { exact: true }).fill('c');
await click('Dry run');
await see(warning);
await confirm('Drain', 'Drain');
await see('but the application may still get calls');
