// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Visits every page that the user's menu has, so that a new page cannot miss a test.
import assert from 'node:assert/strict';
import { page } from './browser.mjs';

const linksOf = (selector) => page.locator(selector).evaluateAll((all) => all.map((each) => each.getAttribute('href')));

/** Needs no request, so it also works while the server does not respond. */
async function go(hash) {
  await page.evaluate((next) => new Promise((resolve) => {
    if (location.hash === next) resolve();
    addEventListener('hashchange', () => requestAnimationFrame(resolve), { once: true });
    location.hash = next;
  }), hash);
}

/**
 * Calls `check` with a name for each page, and with `withTabs` for each of its tabs.
 * `details` are the paths of pages about one thing, which the menu does not have.
 */
export async function forEachPage(details, check, withTabs = false) {
  const hashes = [...await linksOf('.tools a'), ...details.map((path) => `#/${path}`)];
  for (const section of await linksOf('.top nav a')) {
    await go(section);
    hashes.push(section, ...await linksOf('nav.pages a'));
  }
  assert.ok(hashes.length > details.length + 3, 'the menu has pages');
  for (const hash of new Set(hashes)) {
    const name = hash.slice(2).split(/[/?]/)[0] || 'overview';
    await go(hash);
    await check(name);
    for (const tab of withTabs ? (await page.getByRole('tab').all()).slice(1) : []) {
      await tab.press('Enter');
      await check(`${name}-${await tab.getAttribute('id')}`);
    }
  }
}

/** Waits until the page has had the responses to its first requests, and to those that follow from them. */
export function watchRequests() {
  const open = new Set();
  page.on('request', (request) => request.url().includes('/roster.v1.') && open.add(request));
  for (const end of ['requestfinished', 'requestfailed']) page.on(end, (request) => open.delete(request));
  // A request of an earlier document never ends.
  page.on('domcontentloaded', () => open.clear());
  return async () => {
    for (let round = 0; round < 3; round++) {
      await page.evaluate(() => new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve, 50)); }));
      await Promise.all([...open].map((request) => request.response()));
    }
  };
}
