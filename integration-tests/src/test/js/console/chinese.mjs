// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Sentences of the server appear in Chinese, and the text of users in them does not.
import assert from 'node:assert/strict';
import { base, open, page, publish, register, see } from './browser.mjs';

/**
 * @param {string} method
 * @param {object} request
 * @returns {Promise<any>} the response, or the error's text and its coded form
 */
const call = (method, request) => page.evaluate(async (given) => {
  const api = await import(`${given.base}/ui/api.js`);
  return api.call(given.method, given.request)
    .catch((/** @type {any} */ error) => ({ text: error.message, codedText: error.coded }));
}, { base, method, request });

/** @param {{text: string, codedText?: object}} sentence */
const shown = (sentence) => page.evaluate(async (given) => {
  const { fromServer } = await import(`${given.base}/ui/text.js`);
  return fromServer(given.text, given.codedText);
}, { base, ...sentence });

let downloads = 0;
page.on('request', (request) => { downloads += Number(request.url().includes('/ui/chinese')); });
await register('orders', '127.0.0.11');
await publish('shop.yaml', 'a: 1');
await open('audit');
await see('shop.yaml');
assert.equal(downloads, 0, 'the English console loads no translation');
await page.getByLabel('Language').selectOption('zh');
await page.getByRole('cell', { name: '成功' }).first().waitFor();
assert.ok(downloads > 0);

const instance = { ip: '127.0.0.11', port: 8080 };
assert.match(await shown(await call('Diagnosis/Why', { caller: '127.0.0.12', instance })), /^消费者没有订阅[^a-z]+$/);

const reason = 'its weight is 0 {0} $1';
assert.ifError((await call('Drains/Drain', { selector: { ip: instance.ip }, reason, force: true })).text);
const { facts } = await call('Operator/Explain', { service: { name: 'orders' }, instance });
const lines = await Promise.all(facts.map(shown));
assert.ok(lines.some((line) => line.startsWith('它已被摘除流量') && line.endsWith(`：${reason}`)), String(lines));

const key = { dataId: 'missing.json' };
assert.match(await shown(await call('Config/Get', { key })), /^配置 \S*missing.json 不存在$/);
const invalid = await call('Config/Publish', { key, content: '{', type: 'json' });
assert.match(await shown(invalid), /^missing.json 不是有效的 JSON：第 1 行第 2 列：.*请修正，或强制发布以跳过此检查。$/);

// Plain text has no code, and a newer member may send an unknown one.
assert.equal(await shown({ text: 'its weight is 0' }), 'its weight is 0');
assert.equal(await shown({ text: 'new', codedText: { code: 'LEFT_LIST', arguments: [{ code: 'NEW' }] } }), 'new');

const plain = await page.request.post(`${base}/roster.v1.Config/Get`, { data: { key } });
assert.deepEqual(Object.keys(await plain.json()), ['code', 'message'], 'other clients get no codes');
