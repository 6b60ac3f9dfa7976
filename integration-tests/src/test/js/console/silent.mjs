// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One member of the cluster has crashed.
import { open, page, see } from './browser.mjs';

for (const path of ['', 'clients', 'held', 'deployments', 'audit', 'cluster']) {
  await open(path);
  await page.reload();
  await see(/no (answer|response) from 127\.0\.0\./);
}

await open('configs');
await see(/listeners and states are incomplete.*no response from 127\.0\.0\./);
await page.getByRole('row').filter({ hasText: 'shop.yaml' }).getByText('unknown').waitFor();
