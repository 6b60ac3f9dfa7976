// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Reads and searches the manual's site in a browser: node site.mjs DIRECTORY CHROMIUM PICTURES NAME=PAGE...
// The search must find each NAME as a section of its PAGE.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';

const [site, executablePath, pictures, ...names] = process.argv.slice(2);
// GitHub Pages serves a project below a path.
const base = 'http://127.0.0.1/roster/';

const browser = await chromium.launch({
  executablePath,
  args: ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--disable-component-update'],
});
const page = await browser.newPage({
  viewport: { width: 1366, height: 700 },
  permissions: ['clipboard-read', 'clipboard-write'],
});
page.setDefaultTimeout(60_000);

const problems = [];
page.on('pageerror', (error) => problems.push(String(error)));
await page.route('**', (route) => {
  const url = route.request().url();
  const path = join(site, url.slice(base.length).split('?')[0]);
  if (url.startsWith(base) && existsSync(path)) return route.fulfill({ path });
  // The javadoc of JDK 17 names a font that it does not write.
  if (!url.endsWith('dejavu.css')) problems.push(`${url} is not a file of the site`);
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

/** Returns the names that the first ten results do not have as a section of the right page. */
function missingFromSearch() {
  return page.evaluate(async ([module, expectations]) => {
    const pagefind = await import(module);
    const missing = [];
    for (const [name, file] of expectations.map((each) => each.split('='))) {
      const results = await Promise.all((await pagefind.search(name)).results.slice(0, 10).map((each) => each.data()));
      const word = name.split(' ').at(-1);
      const sections = results.flatMap((each) => each.sub_results);
      if (!sections.some((each) => each.url.includes(`/${file}#`) && each.title.endsWith(word))) missing.push(name);
    }
    return missing;
  }, [`${base}pagefind/pagefind.js`, names]);
}

async function navigate() {
  const entry = (name) => page.locator('.sidebar-tree').getByRole('link', { name, exact: true });
  await page.goto(`${base}index.html`);
  assert.ok(await page.locator('article img').evaluate((picture) => picture.naturalWidth > 0));
  await page.locator('.copybtn').first().click();
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /^\.\/mvnw .* server$/);

  assert.equal(await entry('Concepts').isVisible(), false, 'sections are folded');
  await page.locator('.sidebar-tree label').first().click();
  await entry('Concepts').click();
  await page.getByRole('heading', { name: 'Service discovery' }).waitFor();

  for (const name of ['clusters', 'api-source-writes', 'changelog']) {
    await page.goto(`${base}${name}.html`);
    const { y, height } = await page.locator('.sidebar-tree .current-page > a').boundingBox();
    assert.ok(y > 0 && y + height < page.viewportSize().height, `the entry of ${name} is at ${y}`);
  }

  await page.goto(`${base}writing-a-client.html`);
  await page.getByRole('link', { name: 'Config/Acknowledge' }).first().click();
  await page.waitForURL('**/api-config.html#config-acknowledge');
  await page.goto(`${base}java-client.html`);
  await page.locator('article').getByRole('link', { name: 'Javadoc' }).click();
  await page.getByRole('link', { name: 'RosterClient', exact: true }).click();
  await page.getByRole('heading', { name: 'Class RosterClient' }).waitFor();
  await page.screenshot({ path: join(pictures, 'javadoc.png') });
  await page.getByRole('link', { name: 'Roster manual' }).click();
  await page.waitForURL('**/roster/javadoc.html');
}

try {
  for (const name of ['index', 'tutorial', 'tutorial-zh', 'server-settings', 'benchmarks', 'grpc-api', 'api-registry']) {
    await page.goto(`${base}${name}.html`);
    await page.screenshot({ path: join(pictures, `${name}.png`) });
  }
  await navigate();

  for (const [words, expected] of [
    ['dead instance still listed', 'troubleshooting.html#dead-instances-are-still-listed'],
    ['restore a backup', 'disaster-recovery.html'],
    ['--nacos-grace-period', 'server-settings.html'],
    ['roster.cache.enabled', 'spring-properties.html'],
    ['dubbo drain', 'nacos-compatibility.html'],
    ['which ports', 'production-checklist.html'],
    ['NamingService', 'java-client.html'],
    ['ListInstancesAt', 'api-operator.html#operator-listinstancesat'],
    ['listenerExecutor', 'javadoc/io/roster/client/RosterClientBuilder.html'],
    ['回滚', 'tutorial-zh.html'],
  ]) {
    const found = await search(words);
    assert.ok(found.includes(expected), `"${words}" finds ${found}`);
    assert.equal(await page.locator('#inexact').textContent(), '', words);
  }
  await search('registerInstanceSomewhere');
  await page.getByText('There is no exact match for "registerInstanceSomewhere"').waitFor();
  assert.deepEqual(await missingFromSearch(), []);
  await page.screenshot({ path: join(pictures, 'search.png') });
  assert.deepEqual(problems, []);
} finally {
  await browser.close();
}
