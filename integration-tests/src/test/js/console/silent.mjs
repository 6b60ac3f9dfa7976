// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One member of the cluster has crashed.
import { open, page, see } from './browser.mjs';

for (const path of ['', 'clients', 'held', 'deployments', 'audit', 'cluster']) {
  await open(path);
  await page.reload();
  await see(/no (answer|response) from 127\.0\.0\./);
}
