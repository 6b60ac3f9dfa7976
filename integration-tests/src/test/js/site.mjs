// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Reads and searches the manual's site in a browser: node site.mjs DIRECTORY CHROMIUM PICTURES
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';

const [site, executablePath, pictures] = process.argv.slice(2);
// GitHub Pages serves a project below a path.
const base = 'http://127.0.0.1/roster/';

const browser = await chromium.launch({
  executablePath,
  args: ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--disable-component-update'],
});
const page = await browser.newPage({ viewport: { width: 1366, height: 1100 } });
page.setDefaultTimeout(60_000);

const problems = [];
page.on('pageerror', (error) => problems.push(String(error)));
await page.route('**', (route) => {
  const url = route.request().url();
  const path = join(site, url.slice(base.length).split('?')[0]);
  if (url.startsWith(base) && existsSync(path)) return route.fulfill({ path });
  problems.push(`${url} is not a file of the site`);
  return route.abort();
});

/** Types into the search box, and returns the pages of the first five results. */
async function search(words) {
  await page.goto(`${base}index.html`);
  await page.getByPlaceholder('Search').fill(words);
  await page.keyboard.press('Enter');
  await page.getByText(/Search finished|did not match/).waitFor();
  const links = await page.locator('ul.search > li > a').evaluateAll((all) => all.map((link) => link.pathname));
  return links.slice(0, 5).map((link) => link.replace(/.*\/|\.html/g, ''));
}

try {
  for (const name of ['index', 'tutorial', 'tutorial-zh', 'failures', 'server-settings', 'benchmarks']) {
    await page.goto(`${base}${name}.html`);
    await page.screenshot({ path: join(pictures, `${name}.png`) });
  }
  await page.locator('.sidebar-tree').getByRole('link', { name: 'Concepts' }).click();
  await page.getByRole('heading', { name: 'Service discovery' }).waitFor();

  for (const [words, expected] of [
    ['dead instance still listed', 'troubleshooting'],
    ['restore a backup', 'disaster-recovery'],
    ['--nacos-grace-period', 'server-settings'],
    ['回滚', 'tutorial-zh'],
  ]) {
    const found = await search(words);
    assert.ok(found.includes(expected), `"${words}" finds ${found}`);
  }
  await page.screenshot({ path: join(pictures, 'search.png') });
  assert.deepEqual(problems, []);
} finally {
  await browser.close();
}
