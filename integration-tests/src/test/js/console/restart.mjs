// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page stays open while the server restarts.
import { open, page, register, see } from './browser.mjs';

await register('orders', '10.0.0.1');
await open('service/public/DEFAULT_GROUP/orders');
await see('10.0.0.1:8080');
console.log('stop the server');
await see('The server does not respond.');
console.log('start the server');
await page.getByText('The server does not respond.').waitFor({ state: 'detached' });
await register('orders', '10.0.0.2');
await see('10.0.0.2:8080');
