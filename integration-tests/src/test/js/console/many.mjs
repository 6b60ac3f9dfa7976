// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Many services: search, and go through the pages.
import { click, http, open, page, register, see, shot } from './browser.mjs';

await open('services');
await see('service-00000');
const start = performance.now();
await click('Next page');
await see('service-00100');
await page.getByLabel('Search').fill('ice-0199');
await see('service-01990');
await page.getByText('service-00100').waitFor({ state: 'detached' });
console.log(`next page and search took ${Math.round(performance.now() - start)} ms`);
await shot('many');
await page.getByRole('link', { name: 'service-01990' }).click();
await see('Subscribers');
await page.goBack();
await see('Found: 10');
await register('orders', '10.0.0.7');
await http('PUT', '/nacos/v1/ns/instance', { serviceName: 'orders', ip: '10.0.0.7', port: 8080, enabled: false });
await open('');
await page.getByRole('link', { name: 'unhealthy instances' }).click();
await see('10.0.0.7:8080');
await see(/^Found: 1$/);
