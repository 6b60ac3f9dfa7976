// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Reachable instances whose clients all connect from one address.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { click, EVENT, http, open, page } from './browser.mjs';

for (const ip of ['127.0.0.7', '127.0.0.8', '127.0.0.9']) {
  const program = createServer((socket) => socket.on('error', () => {})).listen(0, ip).unref();
  await once(program, 'listening');
  await http('POST', '/nacos/v1/ns/instance', { serviceName: 'mail', ip, port: program.address().port, metadata: '{"preserved.ip.delete.timeout":"3600000"}' });
}
await open('diagnosis');
const table = page.getByRole('region', { name: 'Addresses that may be wrong' });
const line = table.getByText('3 instances are registered through 127.0.0.1');
for (const end = Date.now() + EVENT; !await line.count() && Date.now() < end; await page.waitForTimeout(200)) {
  await click('Check again: Addresses that may be wrong');
}
await line.waitFor();
assert.equal(await table.locator('tbody tr').count(), 1);
assert.equal(await table.locator('tbody').locator('a, button').count(), 0);
