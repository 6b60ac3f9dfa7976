// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Steps on a server with authentication. All users have the password in the variable PASSWORD.
import assert from 'node:assert/strict';
import { base, click, page } from './browser.mjs';

export const authorization = `Basic ${btoa(`operator:${process.env.PASSWORD}`)}`;

export async function logIn(user) {
  await page.getByLabel('User', { exact: true }).fill(user);
  await page.getByLabel('Password', { exact: true }).fill(process.env.PASSWORD);
  await click('Log in');
  await page.getByLabel('Selected namespace').waitFor();
}

/** A call as the operator. */
export async function api(method, request) {
  const response = await fetch(`${base}/roster.v1.${method}`, {
    method: 'POST', headers: { authorization, 'Content-Type': 'application/json' }, body: JSON.stringify(request),
  });
  assert.ok(response.ok, await response.clone().text());
  return response.json();
}

export const put = (namespace, dataId, content, more) =>
  api('Config/Publish', { key: { namespace, dataId }, content, ...more });
export const get = (namespace, dataId) => api('Config/Get', { key: { namespace, dataId }, stable: true });
