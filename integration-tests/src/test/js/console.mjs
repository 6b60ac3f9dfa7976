// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Uses the web console as a person does, in a real browser: node console.mjs SCENARIO URL CHROMIUM FOLDER
// Screenshots are kept in the folder. The exit code is 0 if everything was as expected.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { chromium } from 'playwright-core';

const [scenario, base, executablePath, folder] = process.argv.slice(2);
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const EVENT = Number(process.env.EVENT ?? 60_000);
mkdirSync(folder, { recursive: true });

const browser = await chromium.launch({
  executablePath,
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update',
    '--disable-sync'],
});
const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, locale: 'en-US', colorScheme: 'light' });
context.setDefaultTimeout(EVENT);
const page = await context.newPage();

/** Errors of scripts and violations of the content security policy. */
const problems = [];
page.on('pageerror', (error) => problems.push(String(error)));
page.on('console', (message) => {
  // The browser logs each refused request, too.
  if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) problems.push(message.text());
});

const open = async (path) => {
  await page.goto(`${base}/ui/#/${path}`);
  await page.waitForSelector('h1');
};
const see = (text) => page.getByText(text).first().waitFor();
const click = (name) => page.getByRole('button', { name, exact: true }).first().click();
/** Clicks something dangerous, and answers its question. */
const confirm = async (label, button) => {
  await page.getByRole('button', { name: label, exact: true }).click();
  await page.getByRole('dialog').getByRole('button', { name: button, exact: true }).click();
};
const shot = (name) => page.screenshot({ path: `${folder}/${name}.png` });

/** An HTTP call as scripts make it. */
async function http(method, path, form) {
  const answer = await fetch(base + path, form ? { method, body: new URLSearchParams(form) } : { method });
  assert.ok(answer.ok, `${method} ${path}: ${answer.status} ${await answer.clone().text()}`);
  return answer.text();
}

const register = (serviceName, ip, metadata = {}, more = {}) => http('POST', '/nacos/v1/ns/instance', {
  ...more, serviceName, ip, port: 8080, metadata: JSON.stringify({ 'preserved.heart.beat.timeout': 3600000, 'preserved.ip.delete.timeout': 3600000, ...metadata }),
});

const publish = (dataId, content) => http('POST', '/nacos/v1/cs/configs', { dataId, group: 'DEFAULT_GROUP', type: 'yaml', content });
const read = (dataId) => http('GET', `/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=${dataId}`);

async function checkAccessibility(name) {
  const session = await context.newCDPSession(page);
  await session.send('Runtime.evaluate', { expression: axe });
  const violations = await page.evaluate(async () =>
    (await window.axe.run()).violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`));
  assert.deepEqual(violations, [], `accessibility of ${name}`);
}

const scenarios = {
  /** Reachable instances whose clients all connect from one address. */
  async proxy() {
    for (const ip of ['127.0.0.7', '127.0.0.8', '127.0.0.9']) {
      const program = createServer((socket) => socket.on('error', () => {})).listen(0, ip).unref();
      await once(program, 'listening');
      await http('POST', '/nacos/v1/ns/instance', { serviceName: 'mail', ip, port: program.address().port, metadata: '{"preserved.ip.delete.timeout":"3600000"}' });
    }
    await open('diagnosis');
    const table = page.getByRole('region', { name: 'Addresses that may be wrong' });
    const line = table.getByText('3 instances are registered through 127.0.0.1');
    for (const end = Date.now() + EVENT; !await line.count() && Date.now() < end; await page.waitForTimeout(200)) {
      await click('Check again: Addresses that may be wrong');
    }
    await line.waitFor();
    assert.equal(await table.locator('tbody tr').count(), 1);
    assert.equal(await table.locator('tbody').locator('a, button').count(), 0);
  },

  /** A move from the server in the variable SOURCE, which has a configuration that this one has, too. */
  async move() {
    const source = process.env.SOURCE;
    const there = (path, form) => fetch(`http://${source}/nacos/v1/${path}`, { method: 'POST', body: new URLSearchParams(form) });
    await there('ns/instance', { serviceName: 'billing', ip: '127.0.0.8', port: 8080, metadata: '{"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"3600000"}' });
    await there('cs/configs', { dataId: 'orders.yaml', group: 'DEFAULT_GROUP', content: 'limit: 9' });
    await publish('orders.yaml', 'limit: 5');
    await register('orders', '127.0.0.7');
    await open('move');
    await page.getByLabel('Address').fill('nowhere');
    await click('Check');
    await see('expected: nacos://HOST:PORT');
    await page.getByLabel('Address').fill(`nacos://${source}`);
    await click('Check');
    await see('both sides have it');
    await checkAccessibility('a check');
    await shot('move-check');
    await page.getByLabel('In a conflict, keep').selectOption('theirs');
    await click('Start read-only migration');
    await see('is listed only here; the migration is read-only');
    assert.equal(await read('orders.yaml'), 'limit: 9');
    await http('DELETE', '/nacos/v1/cs/configs?dataId=orders.yaml&group=DEFAULT_GROUP');
    await checkAccessibility('a read-only migration');
    await click('Enable writes');
    await see('deleted here while read-only');
    await confirm('Keep value', 'Keep value');
    await see('without a difference');
    await see('1 / 2');
    assert.equal(await read('orders.yaml'), 'limit: 9');
    await checkAccessibility('a mirror');
    await shot('move');
    await confirm('Finish', 'Finish');
    await see('they would no longer find each other');
    await http('DELETE', '/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.7&port=8080');
    await see('0 / 1');
    await confirm('Finish', 'Finish');
    await see('The migration is finished');
  },

  /** One member of the cluster has crashed. */
  async silent() {
    for (const path of ['', 'clients', 'held', 'deployments', 'audit']) {
      await open(path);
      await page.reload();
      await see('no answer from 127.0.0.');
    }
  },

  /** Every page, light and dark, in English and Chinese, wide and narrow. */
  async pages() {
    await register('orders', '10.0.0.1', { zone: 'a' });
    await publish('orders.yaml', 'limit: 5');
    const pages = ['', 'services', 'service/public/DEFAULT_GROUP/orders', 'clients', 'client/10.0.0.1%3A8080%23true', 'held',
      'configs', 'config/public/DEFAULT_GROUP/orders.yaml',
      'deployments', 'diagnosis', 'namespaces', 'cluster', 'move', 'settings', 'access', 'audit'];
    for (const theme of ['light', 'dark']) {
      for (const path of pages) {
        await open(path);
        await page.waitForLoadState('load');
        await page.waitForTimeout(200);
        await checkAccessibility(`${path} (${theme})`);
        await shot(`${theme}-${path.split('/')[0] || 'overview'}`);
      }
      if (theme === 'light') await click('Dark');
    }
    let respond;
    const delay = new Promise((resolve) => { respond = resolve; });
    await page.route('**/ListNamespaces*', (route) => delay.then(() => route.continue()));
    await page.goto(`${base}/ui/#/namespaces`);
    await page.getByRole('main').getByRole('progressbar', { name: 'Waiting for the server' }).waitFor();
    respond();
    await page.unrouteAll({ behavior: 'wait' });
    await page.getByLabel('Language').selectOption('zh');
    await see('审计');
    assert.equal(await page.locator('html').getAttribute('lang'), 'zh');
    await open('service/public/DEFAULT_GROUP/orders');
    await see('最近变更');
    await checkAccessibility('Chinese');
    await shot('chinese');
    await page.setViewportSize({ width: 380, height: 800 });
    const button = await page.getByRole('button', { name: '说明原因' }).boundingBox();
    assert.ok(button.x + button.width <= 380, 'the buttons of an instance are on a narrow page');
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 380), 'a narrow page needs no scrolling to the side');
    await shot('narrow');
    await click('说明原因');
    await see('它是健康的');
    assert.doesNotMatch((await page.getByRole('dialog').innerText()).replace('#true', ''), /[a-z]{2}/);
  },

  /** A person sets rules, rehearses and drains a zone, corrects an address, asks why, and rolls a configuration out. */
  async traffic() {
    const list = async (query) => JSON.parse(await http('GET', `/nacos/v1/ns/instance/list?${query}`)).hosts.map((each) => each.ip);
    await register('orders', '10.0.0.1', { zone: 'a' });
    await register('billing', '127.0.0.9', { zone: 'b' });
    await open('service/public/DEFAULT_GROUP/orders');
    await page.getByText('Traffic rules').click();
    await page.getByLabel('Slow start duration').fill('soon');
    await click('Apply the rules');
    await see('a time such as 60s');
    await page.getByLabel('Slow start duration').fill('1h');
    await page.getByLabel('Zone-aware routing').fill('1');
    await click('Apply the rules');
    await page.getByRole('alert').waitFor({ state: 'detached' });
    await register('orders', '10.0.0.2', { zone: 'b' });
    await see('starting: 20 %');
    await page.getByRole('button', { name: 'Explain' }).last().click();
    await page.getByLabel('Zone or IP address of the consumer').fill('a');
    await page.getByRole('dialog').getByRole('button', { name: 'Explain' }).click();
    await see('so its consumers get no others');
    await shot('rules');
    await click('Close');

    const inTest = 'serviceName=billing&namespaceId=test';
    await http('POST', '/nacos/v1/console/namespaces', { customNamespaceId: 'test', namespaceName: 'test' });
    await register('billing', '127.0.0.10', { zone: 'b' }, { namespaceId: 'test' });
    await open('deployments');
    await page.getByLabel('Kind').selectOption('zone');
    await page.getByLabel('Value').fill('b');
    await click('Dry run');
    await see('no healthy instance left');
    await checkAccessibility('a rehearsal');
    const namespace = page.locator('select[name=namespace]');
    await namespace.selectOption('test');
    await page.getByRole('button', { name: 'Drain', exact: true }).waitFor({ state: 'detached' });
    await click('Dry run');
    await confirm('Drain', 'Drain');
    await see('Let running requests finish');
    assert.deepEqual(await list(inTest), []);
    await page.getByText('roster drain --zone=b -n test --force').waitFor({ state: 'attached' });
    await namespace.selectOption('');
    await click('Dry run');
    assert.deepEqual(await list('serviceName=billing'), ['127.0.0.9']);
    await confirm('Drain', 'Drain');
    await see('Let running requests finish');
    assert.deepEqual(await list('serviceName=billing'), []);
    await page.getByRole('button', { name: 'Undrain b', exact: true }).waitFor();
    await shot('deployments');

    await open('diagnosis');
    await page.getByLabel('Consumer: IP address').fill('10.9.9.9');
    await page.getByLabel('Called instance').fill('10.0.0.2:8080');
    await click('Explain');
    await see('the instance left traffic: it is drained');
    await see('no record of a subscription');
    // It registers another address than the one at which it listens.
    const program = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1');
    await once(program, 'listening');
    const { port } = program.address();
    await http('POST', '/nacos/v1/ns/instance', { serviceName: 'mail', ip: '127.0.0.8', port, metadata: '{"preserved.ip.delete.timeout":"3600000"}' });
    const hint = page.getByText(`it accepts no connection, but 127.0.0.1:${port} does`);
    for (const end = Date.now() + EVENT; !await hint.count() && Date.now() < end; await page.waitForTimeout(200)) {
      await click('Check again: Addresses that may be wrong');
    }
    await checkAccessibility('the diagnosis');
    await shot('diagnosis');
    await confirm(`Correct 127.0.0.8:${port}`, 'Correct');
    await hint.waitFor({ state: 'detached' });
    assert.deepEqual(await list('serviceName=mail'), ['127.0.0.1']);
    program.close();

    await open('deployments');
    await click('Undrain b (test/DEFAULT_GROUP)');
    await page.getByRole('button', { name: 'Undrain b', exact: true }).waitFor({ state: 'detached' });
    assert.deepEqual(await list(inTest), ['127.0.0.10']);
    assert.deepEqual(await list('serviceName=billing'), []);
    execFileSync('roster', ['drain', '--zone=b', '-n', 'test', '--force', '--server', base]);
    await page.reload();
    await click('Undrain b');
    await page.getByRole('button', { name: 'Undrain b', exact: true }).waitFor({ state: 'detached' });
    assert.deepEqual(await list(inTest), ['127.0.0.10']);
    assert.deepEqual(await list('serviceName=billing'), ['127.0.0.9']);

    await page.getByLabel('Kind').selectOption('zone');
    await page.getByLabel('Value').fill('b');
    await page.getByLabel('Reason').fill('rewiring');
    await page.getByLabel('Hold:').check();
    await click('Dry run');
    await confirm('Drain', 'Drain');
    await see('only by undrain');
    await register('billing', '127.0.0.11', { zone: 'b' });
    assert.deepEqual(await list('serviceName=billing'), []);
    execFileSync('roster', ['drain', 'billing', '127.0.0.11:8080', '--server', base]);
    await page.reload();
    await see('rewiring');
    for (const name of ['Undrain billing 127.0.0.11:8080', 'Undrain b']) {
      await click(name);
      await page.getByRole('button', { name, exact: true }).waitFor({ state: 'detached' });
    }
    assert.deepEqual(await list('serviceName=billing'), ['127.0.0.11', '127.0.0.9']);
    await http('DELETE', '/nacos/v1/ns/instance?serviceName=billing&ip=127.0.0.11&port=8080');

    await open('namespaces');
    await page.getByLabel('Id', { exact: true }).fill('pr-7');
    await page.getByLabel('Inherits from').selectOption('public');
    await click('Save');
    await page.getByRole('cell', { name: 'pr-7' }).first().waitFor();
    assert.deepEqual(await list('serviceName=billing&namespaceId=pr-7'), ['127.0.0.9']);
    await open('service/pr-7/DEFAULT_GROUP/billing');
    await see('Consumers get the instances of the namespace public.');

    await publish('orders.yaml', 'limit: 5');
    await open('config/public/DEFAULT_GROUP/orders.yaml');
    await page.getByRole('textbox', { name: 'Content' }).fill('limit: 6');
    await page.getByText('Publish as a canary rollout').click();
    await page.getByLabel('Excluded clients').fill('user:batch');
    await click('Start the rollout');
    await see('no client that it may reach is listening');
    await click('Pause');
    await page.getByRole('button', { name: 'Resume' }).waitFor();
    await open('configs');
    await page.getByRole('region', { name: 'Running rollouts' }).getByRole('link', { name: 'orders.yaml' }).click();
    await click('Resume');
    await page.getByRole('button', { name: 'Pause' }).waitFor();
    await page.getByRole('cell', { name: 'batch' }).waitFor();
    await checkAccessibility('a rollout');
    await shot('rollout');
    await confirm('Publish for all', 'Publish for all');
    await see('Published for all; finished by an operator.');
    assert.equal(await read('orders.yaml'), 'limit: 6');
  },

  /** Each command that a page prints works as printed. */
  async commands() {
    await register("o'rders", '10.0.0.1');
    await publish('orders.yaml', 'limit: 5');
    await fetch(`${base}/roster.v1.Config/StartRollout`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ publish: { key: { dataId: 'orders.yaml' }, content: 'limit: 6' } }),
    });
    const printed = new Set();
    for (const path of ['', 'services?search=rde', "service/public/DEFAULT_GROUP/o'rders", 'clients', 'held', 'configs',
      'config/public/DEFAULT_GROUP/orders.yaml', 'settings', 'audit', 'deployments']) {
      await open(path);
      await page.locator('details pre', { hasText: 'curl' }).waitFor({ state: 'attached' });
      await page.waitForTimeout(300);
      (await page.locator('details pre').allTextContents()).forEach((line) => printed.add(line));
    }
    assert.ok(printed.size > 15, [...printed].join('\n'));
    for (const line of printed) {
      assert.doesNotMatch(execFileSync('sh', ['-c', line], { stdio: 'pipe' }).toString(), /^\{"code"/, line);
    }
  },

  /** A person creates a configuration, corrects a mistake, tries a change with some clients, compares and restores. */
  async configs() {
    const content = () => page.getByRole('textbox', { name: 'Content' });
    await open('configs');
    await click('New configuration');
    await page.getByRole('dialog').getByLabel('Name', { exact: true }).fill('shop.yaml');
    await page.getByRole('dialog').getByRole('button', { name: 'Continue' }).click();
    await content().fill('limit: 1\n  wrong: 2');
    await click('Publish');
    await see(/line 2, column 8/);
    await content().fill('limit: 1\nprice: 2\n');
    await click('Check');
    await see('The syntax is valid yaml.');
    await page.getByLabel('Reason').fill('first limits');
    await click('Publish');
    await see('Published as revision 1.');
    assert.equal(await read('shop.yaml'), 'limit: 1\nprice: 2\n');
    await see('first limits');

    await content().fill('limit: 3\nprice: 2\n');
    await page.reload();
    await see('This is your draft. It is not published.');
    await click('Compare');
    assert.match(await page.locator('.difference').innerText(), /- limit: 1\s+\+ limit: 3\s+price: 2/);
    await click('Publish');
    await see('Published as revision 2.');
    await publish('shop.yaml', 'limit: 4');
    await see('Someone else has published a newer version.');
    await click('Load it');
    await page.getByLabel('Compare revision 1').click();
    await page.getByLabel('With revision').selectOption('2');
    await page.getByRole('dialog').getByText('+ limit: 3').waitFor();
    await click('Close');
    await confirm('Restore revision 1', 'Restore');
    await see('Someone else has published a newer version.');
    assert.equal(await read('shop.yaml'), 'limit: 1\nprice: 2\n');
    await shot('config');
    await checkAccessibility('an edited configuration');

    await click('Load it');
    await page.getByText('Gray release to selected clients').click();
    await content().fill('limit: 9');
    await page.getByLabel('Gray release name').fill('trial');
    await page.getByLabel('Value', { exact: true }).fill('100');
    await see('It reaches 0 of 0 applications that listen now.');
    await click('Publish for them');
    await see('100 % of all clients');
    assert.equal(await read('shop.yaml'), 'limit: 9');
    await confirm('Publish trial for all', 'Publish for all');
    await page.getByText('Gray releases').waitFor({ state: 'detached' });
    assert.equal(await read('shop.yaml'), 'limit: 9');

    await open('configs');
    const [download] = await Promise.all([page.waitForEvent('download'), click('Export')]);
    const file = `${folder}/configs.zip`;
    await download.saveAs(file);
    await publish('shop.yaml', 'limit: 10');
    await click('Import');
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('File').setInputFiles(file);
    await dialog.getByLabel('Existing configurations').selectOption({ label: 'replace them' });
    await click('Preview');
    await see('replaced');
    await dialog.getByRole('button', { name: 'Import' }).click();
    await dialog.waitFor({ state: 'detached' });
    assert.equal(await read('shop.yaml'), 'limit: 9');

    await click('Import');
    const dump = "insert into config_info(data_id, group_id, type, content) values ('dumped.yaml', '', 'yaml', 'a: [1');";
    await dialog.getByLabel('File').setInputFiles({ name: 'nacos.sql', mimeType: 'text/plain', buffer: Buffer.from(dump) });
    await click('Preview');
    await click('Publish anyway');
    await dialog.waitFor({ state: 'detached' });
    await open('config/public/DEFAULT_GROUP/dumped.yaml');
    await click('Check');
    await see(/expected: valid yaml/);
    await page.getByLabel('Type').selectOption('text');
    await click('Check');
    await see('The syntax was not checked.');
  },

  /** Changes appear by themselves; an operator disables, drains and enables an instance. */
  async live() {
    await register('orders', '10.0.0.1');
    await open('service/public/DEFAULT_GROUP/orders');
    await see('10.0.0.1:8080');
    const delays = [];
    for (let i = 2; i < 12; i++) {
      // Within the page, because the test program itself notices changes late.
      const shown = page.evaluate((text) => new Promise((resolve) => {
        const check = () => document.body.textContent.includes(text) && resolve(Date.now());
        new MutationObserver(check).observe(document.body, { subtree: true, childList: true, characterData: true });
      }), `10.0.0.${i}:8080`);
      await register('orders', `10.0.0.${i}`);
      const registered = Date.now();
      delays.push(await shown - registered);
      await page.waitForTimeout(300);
    }
    delays.sort((a, b) => a - b);
    console.log(`a change is on the page after ${Math.round(delays[5])} ms (median), ${Math.round(delays[9])} ms (longest)`);
    const listed = async () => JSON.parse(await http('GET', '/nacos/v1/ns/instance/list?serviceName=orders')).hosts.length;
    await confirm('Disable: 10.0.0.1:8080', 'Disable');
    await see('disabled');
    assert.equal(await listed(), 10);
    await page.getByLabel('Enable: 10.0.0.1:8080').click();
    await page.getByLabel('Disable: 10.0.0.1:8080').waitFor();
    assert.equal(await listed(), 11);
    assert.equal(await page.getByText('Remove override').count(), 0);
    await click('Drain');
    await page.getByRole('dialog').getByRole('button', { name: 'Drain' }).click();
    await see(/All subscribers have the new list/);
    assert.equal(await listed(), 10);
    await click('Close');
    await click('Explain');
    await see('Consumers that ask only for healthy instances do not get it.');
    await page.keyboard.press('Escape');
    await see('changed by an operator');
    await page.getByLabel('The list at an earlier time').fill(await page.evaluate(() => {
      // After the next second begins, in the time zone of the browser.
      const time = new Date(Date.now() + 1000);
      return new Date(time.getTime() - time.getTimezoneOffset() * 60000).toISOString().slice(0, 19);
    }));
    await click('Show');
    await see(/^10 instances at /);
    await shot('changes');
    await page.getByText('The same on the command line').click();
    await see(/roster drain orders 10.0.0.1:8080/);
    await open('namespaces');
    await page.getByLabel('Id').fill('staging');
    await click('Save');
    await confirm('Delete staging', 'Delete');
    await page.getByRole('button', { name: 'Delete staging' }).waitFor({ state: 'detached' });

    await http('POST', '/nacos/v1/console/namespaces', { customNamespaceId: 'used', namespaceName: 'used' });
    const listener = new AbortController();
    const poll = fetch(`${base}/nacos/v1/cs/configs/listener`, {
      method: 'POST',
      headers: { 'Long-Pulling-Timeout': '120000' },
      body: new URLSearchParams({ 'Listening-Configs': 'ledger\x02DEFAULT_GROUP\x02\x02used\x01' }),
      signal: listener.signal,
    });
    await page.reload();
    await click('Delete used');
    await page.getByRole('dialog').getByRole('cell', { name: 'ledger' }).waitFor();
    await checkAccessibility('a namespace in use');
    listener.abort();
    await assert.rejects(poll);
    await click('Delete anyway');
    await page.getByRole('button', { name: 'Delete used' }).waitFor({ state: 'detached' });

    await publish('mistake.yaml', 'limit: 7');
    await http('DELETE', '/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=mistake.yaml');
    await open('configs');
    await page.getByLabel('Only deleted').check();
    await confirm('Restore mistake.yaml', 'Restore');
    await page.getByRole('link', { name: 'mistake.yaml' }).waitFor({ state: 'detached' });
    assert.equal(await read('mistake.yaml'), 'limit: 7');
  },

  /** Texts that clients register are shown and never run. */
  async hostile() {
    const script = '<img src=x onerror="document.title=`broken`"><script>document.title=`broken`</script>';
    await register('orders', '10.0.0.1', { [script]: script, link: 'javascript:document.title=`broken`' });
    for (const path of ['services', 'service/public/DEFAULT_GROUP/orders', 'clients', `service/public/DEFAULT_GROUP/${encodeURIComponent(script)}`]) {
      await open(path);
      await page.waitForTimeout(500);
      assert.notEqual(await page.title(), 'broken');
      assert.equal(await page.locator('main img, main script').count(), 0);
    }
    await open('service/public/DEFAULT_GROUP/orders');
    await see(/onerror/);
  },

  /** Self-preservation holds removals back, and the operator decides. */
  async held() {
    for (let i = 1; i <= 12; i++) {
      await register('payments', `10.0.0.${i}`, { 'preserved.heart.beat.interval': 500, 'preserved.heart.beat.timeout': 1000, 'preserved.ip.delete.timeout': 2000 });
    }
    await open('held');
    await confirm('Instances are down: evict', 'Instances are down: evict');
    await see('No evictions are suspended.');
  },

  /** Only what a role permits is offered; the server refuses the rest. */
  async roles() {
    await page.goto(`${base}/ui/`);
    const logIn = async (user, password) => {
      await page.getByLabel('User').fill(user);
      await page.getByLabel('Password', { exact: true }).fill(password);
      await click('Log in');
    };
    await logIn('reader', 'wrong');
    await see('unknown user or wrong password');
    await checkAccessibility('login');
    await logIn('reader', 'secret');
    await page.getByRole('link', { name: 'Services' }).waitFor();
    assert.equal(await page.getByRole('link', { name: 'Clients' }).count(), 0);
    assert.equal(await page.evaluate(() => document.cookie), '', 'scripts cannot read the token');
    const status = await page.evaluate(async () => (await fetch('/roster.v1.Operator/GetServer', {
      method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}',
    })).status);
    assert.equal(status, 403);
    await click('Log out');
    await logIn('operator', 'secret');
    await open('config/public/DEFAULT_GROUP/shop.yaml');
    await page.getByRole('textbox', { name: 'Content' }).fill('password: secret');
    const drafts = () => page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith('draft ')).length);
    assert.equal(await drafts(), 1);
    await click('Log out');
    await page.getByLabel('Password', { exact: true }).waitFor();
    assert.equal(await drafts(), 0, 'the next user of the browser must not find drafts');
    await logIn('operator', 'secret');
    await page.getByRole('link', { name: 'Access' }).waitFor();
    await open('access');
    const dialog = page.getByRole('dialog');
    const save = async (name) => {
      await dialog.getByLabel('Name', { exact: true }).fill(name);
      await click('Save');
      await page.getByLabel(`Change ${name}`).first().waitFor();
      await dialog.waitFor({ state: 'detached' });
    };
    await click('New role');
    await dialog.getByLabel('Permissions').selectOption('ROLE_WRITE');
    await dialog.getByLabel('Or configuration prefix').fill('G/shop');
    await click('Add a permission');
    await save('shop');
    await click('New user');
    await dialog.getByLabel('Password').fill('secret');
    await dialog.getByLabel('shop', { exact: true }).check();
    await dialog.getByLabel('ROLE_ADMIN').check();
    await checkAccessibility('a new user');
    await save('developer');
    await shot('access');
    await see('ROLE_ADMIN: operate in *; shop: write in public (Configurations: G/shop*)');
    await confirm('Delete developer', 'Delete');
    await page.getByLabel('Change developer').waitFor({ state: 'detached' });
    await page.getByLabel('Name', { exact: true }).fill('prometheus');
    await page.getByLabel('Namespace').fill('*');
    await click('Create');
    const token = await page.locator('[role=status] code').textContent();
    const metrics = async () => {
      const answer = await fetch(`${base}/metrics`, { headers: { Authorization: `Bearer ${token}` } });
      await answer.text();
      return answer.status;
    };
    assert.equal(await metrics(), 200);
    await confirm('Revoke prometheus', 'Revoke');
    await page.getByLabel('Revoke prometheus').waitFor({ state: 'detached' });
    assert.notEqual(await metrics(), 200);
    await page.getByLabel('Old password').fill('secret');
    await page.getByLabel('New password').fill('better');
    await page.getByLabel('Repeat password').fill('better');
    await click('Change');
    await page.getByLabel('Password', { exact: true }).waitFor();
    await logIn('operator', 'better');
    await open('audit');
    await see('DeleteToken');
    await see('logout');
    await shot('audit-events');
    await page.getByLabel('Search', { exact: true }).fill('changepassword');
    await page.keyboard.press('Enter');
    await page.getByText('DeleteToken').waitFor({ state: 'detached' });
    await see('ChangePassword');
    await page.getByLabel('Kind').selectOption('KIND_ACCESS');
    await see('No event matches.');
  },

  /** The page stays open while the server restarts. */
  async restart() {
    await register('orders', '10.0.0.1');
    await open('service/public/DEFAULT_GROUP/orders');
    await see('10.0.0.1:8080');
    console.log('restart the server');
    await see(/The connection to the server is broken/);
    await page.getByText(/The connection to the server is broken/).waitFor({ state: 'detached' });
    await register('orders', '10.0.0.2');
    await see('10.0.0.2:8080');
  },

  /** Many services: search, and go through the pages. */
  async many() {
    await open('services');
    await see('service-00000');
    const start = performance.now();
    await click('Next page');
    await see('service-00100');
    await page.getByLabel('Search').fill('ice-0199');
    await see('service-01990');
    await page.getByText('service-00100').waitFor({ state: 'detached' });
    console.log(`next page and search took ${Math.round(performance.now() - start)} ms`);
    await shot('many');
    await page.getByRole('link', { name: 'service-01990' }).click();
    await see('Subscribers');
    await page.goBack();
    await see('Found: 10');
    await register('orders', '10.0.0.7');
    await http('PUT', '/nacos/v1/ns/instance', { serviceName: 'orders', ip: '10.0.0.7', port: 8080, enabled: false });
    await open('');
    await page.getByRole('link', { name: 'unhealthy instances' }).click();
    await see('10.0.0.7:8080');
    await see(/^Found: 1$/);
  },
};

try {
  await scenarios[scenario]();
  assert.deepEqual(problems, [], 'errors in the browser');
  console.log('passed');
} catch (failure) {
  await shot(`failure-${scenario}`).catch(() => {});
  console.log(failure.stack, problems);
  process.exitCode = 1;
} finally {
  await browser.close();
}
