// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// An empty server shows how to begin, with the examples of the manual.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { base, checkAccessibility, context, open, page, see, shot } from './browser.mjs';

const { host, port } = new URL(base);
const files = ['../README.md', ...readdirSync('../server/docs').filter((name) => name.endsWith('.md')).map((name) => `../server/docs/${name}`)];
const manual = files.map((file) => readFileSync(file, 'utf8')).join('\n');
const snippets = () => page.locator('.snippet pre').allTextContents();

/** The manual's tests run its examples. */
async function checkSnippets(name) {
  const all = await snippets();
  assert.ok(all.length > 0, name);
  for (const line of all.join('\n').replace(` --server ${host}`, '').replaceAll(port, '8848').replace(/<version>.*/, '').split('\n')) {
    assert.ok(manual.includes(line), `the manual lacks: ${line}`);
  }
  await checkAccessibility(name);
  await shot(`start-${name}`);
  return all;
}

await page.setViewportSize({ width: 1280, height: 800 });
await context.grantPermissions(['clipboard-read']);
await open('');
await see('Register your first service');
await open('services');
for (const name of ['Java SDK', 'Spring Boot', 'Nacos client', 'curl']) {
  await page.getByRole('tab', { name }).click();
  await page.getByRole('tab', { name, selected: true }).waitFor();
  assert.ok((await checkSnippets(name.split(' ')[0])).join().includes(host), `${name} has the address of this server`);
}
await page.getByRole('button', { name: 'Copy' }).click();
await see('Copied');
execSync(await page.evaluate(() => navigator.clipboard.readText()), { stdio: 'ignore' });
await page.getByRole('link', { name: 'db', exact: true }).waitFor();
await page.getByLabel('Search', { exact: true }).fill('nothing');
await see('There is no such service.');

await open('configs');
await see('Publish your first configuration');
execSync((await checkSnippets('configs'))[0], { stdio: 'ignore' });
await page.getByRole('link', { name: 'orders.yaml' }).waitFor();

await open('access');
await see('Create your first user');
await checkSnippets('users');
