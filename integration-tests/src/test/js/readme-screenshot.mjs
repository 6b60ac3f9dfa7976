// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Takes README's screenshot from `roster demo`: node readme-screenshot.mjs CHROMIUM [PAGE]
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

/** Time for the first health checks, and for the first points of the plots. */
const WARM_UP_MS = 45_000;

const [executablePath, route = '#/'] = process.argv.slice(2);
if (!executablePath) throw new Error('arguments: none (expected: the path of Chromium)');
const inServer = (path) => fileURLToPath(new URL(`../../../../server/${path}`, import.meta.url));

async function consoleUrl(demo) {
  for await (const line of createInterface({ input: demo.stdout })) {
    const url = line.match(/http:\S+/);
    if (url) return url[0];
  }
  throw new Error('roster demo did not start');
}

const demo = spawn(inServer('target/roster'), ['demo', '--port=0'], { stdio: ['ignore', 'pipe', 'inherit'] });
let browser;
try {
  const url = await consoleUrl(demo);
  await setTimeout(WARM_UP_MS);
  browser = await chromium.launch({ executablePath });
  const page = await browser.newPage({ viewport: { width: 1366, height: 940 }, locale: 'en-US', colorScheme: 'light' });
  await page.goto(`${url}/ui/${route}`);
  await page.getByText('Demo: sample data').waitFor();
  await page.locator('h1').waitFor();
  // The page keeps an event stream open, so the network never becomes idle.
  await setTimeout(3_000);
  await page.screenshot({ path: inServer('docs/console.png') });
} finally {
  demo.kill();
  await browser?.close();
}
