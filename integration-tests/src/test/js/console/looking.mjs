// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Each role opens every page and tab, and the audit log gets no denied entry.
import assert from 'node:assert/strict';
import { base, click, open, page, see } from './browser.mjs';
import { setContent } from './editing.mjs';
import { forEachPage, watchRequests } from './routes.mjs';
import { api, logIn, put } from './secured.mjs';

const settled = watchRequests();
const grant = (role, namespace, more) => ({ role: `ROLE_${role}`, namespace, ...more });
const accounts = {
  reader: [grant('READ', 'prod')],
  writer: [grant('WRITE', 'prod')],
  team: [grant('OPERATE', 'prod', { servicePrefix: 'orders' })],
  editor: [grant('WRITE', 'prod', { configPrefix: 'DEFAULT_GROUP/shop' })],
  lead: [grant('OPERATE', 'prod')],
};
for (const [name, grants] of Object.entries(accounts)) await api('Operator/SetUser', { name, grants, password: process.env.PASSWORD });
for (const namespace of ['prod', 'secret']) {
  await put(namespace, 'shop.yaml', 'limit: 5');
  await api('Registry/RegisterInstance', { service: { namespace, name: 'orders' }, instance: { ip: '127.0.0.9', port: 1, ephemeral: false } });
}
const details = ['prod', 'secret'].flatMap((id) => [`service/${id}/DEFAULT_GROUP/orders`, `config/${id}/DEFAULT_GROUP/shop.yaml`]);

for (const name of Object.keys(accounts)) {
  await open('?namespace=prod');
  await logIn(name);
  await forEachPage(details, settled, true);
  if (name === 'reader') {
    await open('service/prod/DEFAULT_GROUP/orders?filter=127.0.0.9');
    await see('1 of 1 instance');
    await open('config/secret/DEFAULT_GROUP/shop.yaml');
    await see('You may not read this configuration.');
  } else if (name === 'writer') {
    await open('config/prod/DEFAULT_GROUP/shop.yaml?tab=listeners');
    await see('This configuration has no listeners.');
    await page.getByRole('tab', { name: 'Content' }).click();
    await setContent(page, 'limit: 6');
    await click('Publish');
    await see('It reaches 0 of 0 listeners.');
    assert.equal(await page.getByLabel('Canary rollout').count(), 0);
    await click('Close');
  }
  await click('Log out');
  await page.getByLabel('Password', { exact: true }).waitFor();
}

// One real denial shows that the log has all earlier ones.
await fetch(`${base}/roster.v1.Operator/GetServer`, {
  method: 'POST', body: '{}', headers: { authorization: `Basic ${btoa(`reader:${process.env.PASSWORD}`)}`, 'Content-Type': 'application/json' },
});
let denied = [];
while (!denied.some((each) => each.includes('GetServer'))) {
  const { events = [] } = await api('Operator/ListAuditEvents', { kind: 'KIND_DENIED' });
  denied = events.map((each) => `${each.caller} ${each.action} ${each.target}`);
}
assert.equal(denied.length, 1, denied.join('\n'));
