// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A move from the server in the variable SOURCE, which has a configuration that this one has, too.
import assert from 'node:assert/strict';
import { checkAccessibility, click, confirm, http, open, page, publish, read, register, see, shot } from './browser.mjs';

const source = process.env.SOURCE;
const there = (path, form) => fetch(`http://${source}/nacos/v1/${path}`, { method: 'POST', body: new URLSearchParams(form) });
await there('ns/instance', { serviceName: 'billing', ip: '127.0.0.8', port: 8080, metadata: '{"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"3600000"}' });
await there('cs/configs', { dataId: 'orders.yaml', group: 'DEFAULT_GROUP', content: 'limit: 9' });
await publish('orders.yaml', 'limit: 5');
await register('orders', '127.0.0.7');
await open('move');
await page.getByLabel('Address').fill('nowhere');
await click('Check');
await see('expected: nacos://HOST:PORT');
await page.getByLabel('Address').fill(`nacos://${source}`);
await click('Check');
await see('both registries have it');
await checkAccessibility('a check');
await shot('move-check');
await page.getByLabel('In a conflict, keep').selectOption('the value of the source registry');
await click('Start read-only migration');
await see('is listed only in Roster; the migration is read-only');
assert.equal(await read('orders.yaml'), 'limit: 9');
await http('DELETE', '/nacos/v1/cs/configs?dataId=orders.yaml&group=DEFAULT_GROUP');
await checkAccessibility('a read-only migration');
await click('Enable writes');
await see('deleted here while read-only');
await confirm('Keep value', 'Keep value');
await see('without a difference');
await see('1 / 2');
await see('Next: redeploy each application');
await see('Services with instances in the source registry');
await see('billing');
await see('its protocol or library does not support redirects');
assert.equal(await read('orders.yaml'), 'limit: 9');
await checkAccessibility('a mirror');
await shot('move');
await confirm('Finish', 'Finish');
await see('would no longer find each other');
await http('DELETE', '/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.7&port=8080');
await see('0 / 1');
await confirm('Finish', 'Finish');
await see('The migration is finished');
