// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A person who logs in through oidc-provider.mjs in a real browser: node sign-on-browser.mjs CHROMIUM
// It reads commands from standard input; see SignOnBrowser.java.
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';

const browser = await chromium.launch({
  executablePath: process.argv[2],
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update',
    '--disable-sync', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.*'],
});
const context = await browser.newContext({ locale: 'en-US' });
context.setDefaultTimeout(60_000);
const page = await context.newPage();
const click = (name) => page.getByRole('button', { name, exact: true }).click();

/** The query of the last redirect from the provider. */
let callback = '';
page.on('request', (request) => {
  if (/\/ui\/\?.*state=/.test(request.url())) callback = new URL(request.url()).search;
});

/** The cookies of the last interrupted login. */
let saved = [];

async function open(url, cookies = []) {
  await page.goto('about:blank');
  await context.clearCookies();
  await context.addCookies(cookies);
  await page.goto(url);
}

/** Fills in the provider's form. Without a user, it cancels. */
async function identify(user) {
  await page.getByLabel('Account').fill(user);
  await click(user ? 'Continue' : 'Cancel');
}

/** What the console shows at the end: user, error, token and address. */
async function outcome() {
  const user = page.locator('.tools .soft');
  const error = page.locator('.login [role=alert]');
  await user.or(error).waitFor();
  const token = (await context.cookies()).find(({ name }) => name === 'roster-token')?.value;
  return [await user.allTextContents(), await error.allTextContents(), token, page.url()].join('\t');
}

const commands = {
  async login(url, provider, user) {
    await open(url);
    await click(`Log in with ${provider}`);
    await page.getByLabel('Account').or(page.getByRole('alert')).waitFor();
    if (await page.getByLabel('Account').count()) await identify(user);
    return outcome();
  },
  async commandLines() {
    const lines = page.locator('details pre');
    await lines.filter({ hasText: 'curl' }).waitFor({ state: 'attached' });
    return (await lines.allTextContents()).join('; ');
  },
  async interrupt(...values) {
    await page.route('**/sso/finish', (route) => route.abort(), { times: 1 });
    await commands.login(...values);
    saved = await context.cookies();
  },
  async callback(url, cookies) {
    await open(url + callback, cookies === 'saved' ? saved : []);
    return outcome();
  },
  async confirm(url, user) {
    await open(url);
    await click('Confirm');
    await identify(user);
    await page.getByRole('heading').waitFor();
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...values] = line.split(' ');
  try {
    console.log(`done ${await commands[name](...values) ?? ''}`);
  } catch (error) {
    console.log(`failed ${line}: ${error} at ${page.url()}: ${await page.innerText('body')}`.replaceAll('\n', ' '));
  }
}
await browser.close();
