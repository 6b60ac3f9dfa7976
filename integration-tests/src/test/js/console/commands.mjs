// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Each command that a page prints works as printed.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { base, open, page, publish, register } from './browser.mjs';

await register("o'rders", '10.0.0.1');
await register('bills', '10.0.0.2', {}, { groupName: '--json' });
await publish('orders.yaml', 'limit: 5');
await fetch(`${base}/roster.v1.Config/StartRollout`, {
  method: 'POST',
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ publish: { key: { dataId: 'orders.yaml' }, content: 'limit: 6' } }),
});
const commands = page.locator('details', { hasText: 'The same on the command line' }).locator('pre');
const printed = new Set();
for (const path of ['', 'services?search=rde', "service/public/DEFAULT_GROUP/o'rders", 'clients', 'held', 'configs',
  'config/public/DEFAULT_GROUP/orders.yaml', 'settings', 'audit', 'deployments', 'clients?namespace=public',
  ...['consumers', 'changes'].map((tab) => `service/public/DEFAULT_GROUP/o'rders?tab=${tab}`),
  'service/public/--json/bills', 'config/public/DEFAULT_GROUP/orders.yaml?tab=listeners']) {
  await open(path);
  await commands.filter({ hasText: 'curl' }).waitFor({ state: 'attached' });
  await page.waitForTimeout(300);
  (await commands.allTextContents()).forEach((line) => printed.add(line));
}
assert.ok(printed.size > 15, [...printed].join('\n'));
for (const line of printed) {
  assert.doesNotMatch(execFileSync('sh', ['-c', line], { stdio: 'pipe' }).toString(), /^\{"code"/, line);
}
