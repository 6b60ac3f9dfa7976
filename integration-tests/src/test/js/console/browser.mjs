// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The browser of a scenario, and the steps that scenarios share.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium } from 'playwright-core';

export const [scenario, base, executablePath, folder] = process.argv.slice(2);
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
export const EVENT = Number(process.env.EVENT ?? 60_000);
mkdirSync(folder, { recursive: true });

export const browser = await chromium.launch({
  executablePath,
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update',
    '--disable-sync'],
});
export const context = await browser.newContext({ viewport: { width: 1366, height: 900 }, locale: 'en-US', colorScheme: 'light' });
context.setDefaultTimeout(EVENT);
export const page = await context.newPage();

/** Errors of scripts and violations of the content security policy. */
export const problems = [];
page.on('pageerror', (error) => problems.push(String(error)));
page.on('console', (message) => {
  // The browser logs each refused request, too.
  if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) problems.push(message.text());
});

export const open = async (path) => {
  await page.goto(`${base}/ui/#/${path}`);
  await page.waitForSelector('h1');
};
export const see = (text) => page.getByText(text).first().waitFor();
export const click = (name) => page.getByRole('button', { name, exact: true }).first().click();
/** Clicks something dangerous, and answers its question. */
export const confirm = async (label, button) => {
  await page.getByRole('button', { name: label, exact: true }).click();
  await page.getByRole('dialog').getByRole('button', { name: button, exact: true }).click();
};
/** Selects a namespace in the header; empty for all. */
export async function selectNamespace(id) {
  const selector = page.getByLabel('Selected namespace');
  await selector.blur();
  await selector.focus();
  await selector.selectOption(id);
  await page.locator(`a.name[href="#/${id && `?namespace=${id}`}"]`).waitFor();
}
export const shot = (name) => page.screenshot({ path: `${folder}/${name}.png` });

/** An HTTP call as scripts make it. */
export async function http(method, path, form) {
  const answer = await fetch(base + path, form ? { method, body: new URLSearchParams(form) } : { method });
  assert.ok(answer.ok, `${method} ${path}: ${answer.status} ${await answer.clone().text()}`);
  return answer.text();
}

/** A call of the API on a server without authentication. */
export async function call(method, request) {
  const response = await fetch(`${base}/roster.v1.${method}`,
    { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(request) });
  assert.ok(response.ok, await response.text());
}

export const register = (serviceName, ip, metadata = {}, more = {}) => http('POST', '/nacos/v1/ns/instance', {
  serviceName, ip, port: 8080, ...more, metadata: JSON.stringify({ 'preserved.heart.beat.timeout': 3600000, 'preserved.ip.delete.timeout': 3600000, ...metadata }),
});

export const publish = (dataId, content) => http('POST', '/nacos/v1/cs/configs', { dataId, group: 'DEFAULT_GROUP', type: 'yaml', content });
export const read = (dataId) => http('GET', `/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=${dataId}`);

export async function checkAccessibility(name) {
  if (!await page.evaluate(() => 'axe' in window)) {
    const session = await context.newCDPSession(page);
    await session.send('Runtime.evaluate', { expression: axe });
  }
  const violations = await page.evaluate(async () =>
    (await window.axe.run({ resultTypes: ['violations'] }))
      .violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`));
  assert.deepEqual(violations, [], `accessibility of ${name}`);
}
