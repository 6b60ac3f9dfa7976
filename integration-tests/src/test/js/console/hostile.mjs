// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Texts that clients register are shown and never run.
import assert from 'node:assert/strict';
import { open, page, register, see } from './browser.mjs';

const script = '<img src=x onerror="document.title=`broken`"><script>document.title=`broken`</script>';
await register('orders', '10.0.0.1', { [script]: script, link: 'javascript:document.title=`broken`' });
for (const path of ['services', 'service/public/DEFAULT_GROUP/orders', 'clients', `clients?namespace=${encodeURIComponent(script)}`,
  `service/public/DEFAULT_GROUP/${encodeURIComponent(script)}`]) {
  await open(path);
  await page.waitForTimeout(500);
  assert.notEqual(await page.title(), 'broken');
  assert.equal(await page.locator('main img, main script').count(), 0);
}
await open('service/public/DEFAULT_GROUP/orders');
await see(/onerror/);
