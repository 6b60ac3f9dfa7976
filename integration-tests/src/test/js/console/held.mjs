// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Self-preservation holds removals back, and the operator decides.
import { confirm, open, register, see } from './browser.mjs';

for (let i = 1; i <= 12; i++) {
  await register('payments', `10.0.0.${i}`, { 'preserved.heart.beat.interval': 500, 'preserved.heart.beat.timeout': 1000, 'preserved.ip.delete.timeout': 2000 });
}
await open('held');
await see('payments');
await open('held?namespace=test');
await see('No evictions are suspended.');
await open('held?namespace=public');
await confirm('Instances are down: evict', 'Instances are down: evict');
await see('No evictions are suspended.');
