// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Uses the console through proxies, in a real browser: node proxied-console.mjs CHROMIUM SERVER_URL PROXY_URL...
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { publishDraft, setContent } from './console/editing.mjs';

const [executablePath, server, ...proxies] = process.argv.slice(2);

/** A call that bypasses the proxy. */
async function direct(method, path) {
  const response = await fetch(`${server}/nacos/v1/${path}`, { method, headers: { Authorization: `Basic ${btoa('operator:secret')}` } });
  assert.equal(response.status, 200);
  return response.text();
}

async function useConsole(page, base, name) {
  const see = (text) => page.getByText(text).first().waitFor();
  const click = (label) => page.getByRole('button', { name: label, exact: true }).first().click();
  const download = async (start) => {
    const [file] = await Promise.all([page.waitForEvent('download'), start()]);
    return readFileSync(await file.path(), 'latin1');
  };

  await page.goto(base);
  assert.equal(page.url(), `${base}/ui/`);
  await page.getByLabel('User').fill('operator');
  await page.getByLabel('Password', { exact: true }).fill('secret');
  await click('Log in');
  await see('Log out');
  const [{ path, secure, httpOnly }] = await page.context().cookies();
  assert.deepEqual({ path, secure, httpOnly }, { path: new URL(`${base}/`).pathname, secure: base.startsWith('https'), httpOnly: true });

  await page.goto(`${base}/ui/#/config/public/DEFAULT_GROUP/${name}.yaml`);
  await setContent(page, 'limit: 5');
  await publishDraft(page);
  assert.equal(await direct('GET', `cs/configs?group=DEFAULT_GROUP&dataId=${name}.yaml`), 'limit: 5');

  await page.goto(`${base}/ui/#/configs?namespace=public`);
  await click('Export');
  const exportButton = page.getByRole('dialog').getByRole('button', { name: 'Export', exact: true });
  assert.ok((await download(() => exportButton.click())).includes(`${name}.yaml`));
  assert.ok((await download(() => page.evaluate(`location.assign('../v1/roster/backup')`))).includes(`${name}.yaml`));

  // Only a live event can show the second instance.
  const register = (ip) => direct('POST', `ns/instance?serviceName=${name}&ip=${ip}&port=80&ephemeral=false`);
  await register('127.0.0.7');
  await page.getByLabel('Quick find').fill(name);
  await page.getByRole('option', { name: `Service ${name} public` }).click();
  await see('127.0.0.7:80');
  await register('127.0.0.8');
  await see('127.0.0.8:80');

  await page.getByText('The same on the command line').click();
  await see(`--server ${base} `);
  await see(`${base}/roster.v1.`);

  await click('Log out');
  await page.getByLabel('Password', { exact: true }).waitFor();
  assert.deepEqual(await page.context().cookies(), []);
}

// With a name that is not local and without TLS, the browser sends Origin but no Sec-Fetch-Site.
const browser = await chromium.launch({
  executablePath,
  args: ['--disable-gpu', '--disable-quic', '--no-proxy-server', '--host-resolver-rules=MAP registry.test 127.0.0.1'],
});
try {
  for (const [index, base] of proxies.entries()) {
    console.log(base);
    const page = await browser.newPage({ locale: 'en-US', ignoreHTTPSErrors: true });
    page.setDefaultTimeout(60_000);
    const problems = [];
    page.on('pageerror', (error) => problems.push(String(error)));
    page.on('request', (request) => request.url().includes(base) || problems.push(request.url()));
    await useConsole(page, base, `console-${index}`);
    assert.deepEqual(problems, [], 'errors of scripts, and requests outside the sub-path');
    await page.close();
  }
} finally {
  await browser.close();
}
