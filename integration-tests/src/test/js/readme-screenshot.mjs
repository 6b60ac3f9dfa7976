// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Takes the screenshots of README and console.md from `roster demo`: node readme-screenshot.mjs CHROMIUM
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

/** Time for the first health checks, and for the first points of the plots. */
const WARM_UP_MS = 45_000;

const [executablePath] = process.argv.slice(2);
if (!executablePath) throw new Error('arguments: none (expected: the path of Chromium)');
const inServer = (path) => fileURLToPath(new URL(`../../../../server/${path}`, import.meta.url));

async function consoleUrl(demo) {
  for await (const line of createInterface({ input: demo.stdout })) {
    const url = line.match(/http:\S+/);
    if (url) return url[0];
  }
  throw new Error('roster demo did not start');
}

/** Each picture: its name, page and height, and the steps that lead to what it shows. */
const pictures = [
  ['console', '', 940],
  ['console-services', 'services', 640, async (page) => {
    await page.getByLabel('Quick find').fill('orders');
    await page.getByRole('listbox').waitFor();
  }],
  ['console-dependencies', 'graph?namespace=prod', 520, (page) => page.locator('.graph-node').first().waitFor()],
  ['console-drain', 'deployments?namespace=prod', 670, async (page) => {
    await page.getByLabel('Drain by').selectOption('zone');
    await page.getByLabel('Zone', { exact: true }).fill('zone-b');
    await page.getByRole('button', { name: 'Dry run' }).click();
    await page.getByText('This is a dry run.').waitFor();
  }],
  ['console-configs', 'configs', 768],
  ['console-promote', 'config/staging/DEFAULT_GROUP/orders.yaml?tab=compare', 640, async (page) => {
    await page.getByLabel('Target namespace').selectOption('prod');
    await page.getByRole('button', { name: 'Compare' }).click();
    await page.getByRole('button', { name: 'Open as a draft' }).click();
    await page.getByRole('dialog').getByLabel('orders-staging').uncheck();
  }],
];

const demo = spawn(inServer('target/roster'), ['demo', '--port=0'], { stdio: ['ignore', 'pipe', 'inherit'] });
let browser;
try {
  const url = await consoleUrl(demo);
  await setTimeout(WARM_UP_MS);
  browser = await chromium.launch({ executablePath });
  for (const [name, route, height, steps] of pictures) {
    const page = await browser.newPage({ viewport: { width: 1366, height }, locale: 'en-US', colorScheme: 'light' });
    await page.goto(`${url}/ui/#/${route}`);
    await page.locator('h1').waitFor();
    // The page keeps an event stream open, so the network never becomes idle.
    await setTimeout(3_000);
    await steps?.(page);
    await page.screenshot({ path: inServer(`docs/${name}.png`) });
    await page.close();
  }
} finally {
  demo.kill();
  await browser?.close();
}
