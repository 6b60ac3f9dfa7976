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

/** Types into the search box, and returns the links to the first five pages and their sections. */
async function search(words) {
  await page.goto(`${base}index.html`);
  await page.getByPlaceholder('Search').fill(words);
  await page.keyboard.press('Enter');
  await page.locator('.pagefind-ui__result-link').first().waitFor();
  await page.locator('.pagefind-ui__loading').first().waitFor({ state: 'detached' });
  const links = await page.locator('.pagefind-ui__result-link').evaluateAll((all) => all.map((link) => link.href));
  return links.map((link) => link.replace(base, ''));
}

try {
  for (const name of ['index', 'tutorial', 'tutorial-zh', 'failures', 'server-settings', 'benchmarks']) {
    await page.goto(`${base}${name}.html`);
    await page.screenshot({ path: join(pictures, `${name}.png`) });
  }
  await page.locator('.sidebar-tree').getByRole('link', { name: 'Concepts' }).click();
  await page.getByRole('heading', { name: 'Service discovery' }).waitFor();

  for (const [words, expected] of [
    ['dead instance still listed', 'troubleshooting.html#dead-instances-are-still-listed'],
    ['restore a backup', 'disaster-recovery.html'],
    ['--nacos-grace-period', 'server-settings.html'],
    ['roster.cache.enabled', 'spring-properties.html'],
    ['dubbo drain', 'nacos-compatibility.html'],
    ['回滚', 'tutorial-zh.html'],
  ]) {
    const found = await search(words);
    assert.ok(found.includes(expected), `"${words}" finds ${found}`);
  }
  await page.screenshot({ path: join(pictures, 'search.png') });
  assert.deepEqual(problems, []);
} finally {
  await browser.close();
}
