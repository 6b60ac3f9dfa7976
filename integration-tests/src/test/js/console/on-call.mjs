// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// An on-call shift in the reference deployment, by keyboard alone. ConsoleScenarios sends the name of each step.
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { base, browser, checkAccessibility, EVENT, open, page, see, shot } from './browser.mjs';

const CONFIG = 'config/test/DEFAULT_GROUP/shop.properties';
const MAX_TAB_STOPS = 200;
const dialog = page.getByRole('dialog');

async function tabTo(target) {
  for (let stops = 0; !await target.evaluate((element) => element === document.activeElement); stops++) {
    assert.ok(stops < MAX_TAB_STOPS, `Tab does not reach ${target}`);
    await target.page().keyboard.press('Tab');
  }
  return target.page().keyboard;
}

const activate = async (target) => (await tabTo(target)).press('Enter');
const press = (within, name) => activate(within.getByRole('button', { name, exact: true, disabled: false }));

async function type(target, text) {
  const keyboard = await tabTo(target);
  await keyboard.press('ControlOrMeta+a');
  await keyboard.insertText(text);
}

async function logIn(tab, user, path) {
  await tab.goto(`${base}/ui/#/${path}`);
  await type(tab.getByLabel('User'), user);
  await type(tab.getByLabel('Password'), process.env.PASSWORD);
  await tab.keyboard.press('Enter');
  await tab.getByLabel('Selected namespace').waitFor();
}

async function edit(tab, shown, content) {
  await tab.locator('.CodeMirror-code').getByText(shown).first().waitFor();
  await type(tab.getByRole('textbox', { name: 'Content' }), content);
}

async function publish(tab) {
  await press(tab, 'Publish');
  await tab.getByRole('dialog').getByText('Namespace: test').waitFor();
  await press(tab.getByRole('dialog'), 'Publish');
  await tab.getByText('Published as revision').waitFor();
}

async function inspect(name) {
  await checkAccessibility(name);
  await shot(`on-call-${name}`);
}

const steps = {
  async explain() {
    await logIn(page, 'admin', '?namespace=test');
    const link = page.getByRole('list', { name: 'No healthy instance' }).getByRole('link', { name: 'stock' });
    await link.waitFor();
    await inspect('overview');
    await activate(link);
    await activate(page.getByRole('button', { name: 'Explain:' }));
    await dialog.getByText(/refused/i).first().waitFor();
    await inspect('explanation');
    await page.keyboard.press('Escape');
  },

  // The servers see one address for all applications.
  async graph() {
    await open('service/test/DEFAULT_GROUP/orders?tab=dependencies');
    for (const name of ['Subscribers', 'Subscribes to']) {
      await page.getByRole('group', { name, exact: true }).locator('a', { hasText: /billing.*2 of 2/ }).waitFor();
    }
    await inspect('graph');
  },

  async edit() {
    const colleague = await browser.newPage({ locale: 'en-US' });
    colleague.setDefaultTimeout(EVENT);
    await logIn(colleague, 'test', CONFIG);
    await open(CONFIG);
    await edit(page, 'db=old', 'db=old\npool=2');
    await edit(colleague, 'db=old', 'db=new\npool=1');
    await publish(colleague);
    await colleague.close();
    await page.reload();
    await see('+ db=new');
    await see('+ pool=2');
    await inspect('conflict');
    await press(page, 'Merge both changes');
    await publish(page);
  },

  async canary() {
    await edit(page, 'pool=2', process.env.REJECTED);
    await press(page, 'Publish');
    await (await tabTo(dialog.getByLabel('All at once'))).press('ArrowDown');
    await type(dialog.getByLabel('Steps'), '100%:1h');
    await inspect('review');
    await press(dialog, 'Start the rollout');
    await see(/Rolled back: .*reject/);
    await inspect('rollback');
  },

  async drain() {
    await open('deployments?namespace=test');
    await (await tabTo(page.getByLabel('Drain by'))).press('z');
    await type(page.getByLabel('Zone', { exact: true }), 'b');
    await press(page, 'Dry run');
    await press(page, 'Drain');
    await dialog.getByText('Instances to drain: 2.').waitFor();
    assert.match(await dialog.innerText(), /Namespace: test.*Zone: b/s);
    await inspect('drain');
    await press(dialog, 'Drain');
    await see('Let running requests finish');
  },
};

try {
  for await (const step of createInterface({ input: process.stdin })) {
    if (step === 'end') break;
    await steps[step]();
    console.log('done');
  }
} finally {
  process.stdin.destroy();
}
