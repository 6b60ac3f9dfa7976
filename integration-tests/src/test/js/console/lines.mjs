// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Cases for the console's merge and line endings. They run in the page, which has the diff library.
import assert from 'node:assert/strict';

const conflict = (draft, published) => `<<<<<<< draft\n${draft}=======\n${published}>>>>>>> published\n`;
const many = (word) => Array.from({ length: 5000 }, (_, index) => `${word} ${index}\n`).join('');

/** Base, draft, published, merged. */
const merges = [
  ['a\nb\n', 'A\nb\n', 'a\nB\n', 'A\nB\n'],
  ['a\nb\nc\n', 'b\nc\n', 'a\nb\nc\nd\n', 'b\nc\nd\n'],
  ['a\r\nb', 'a\r\nb\r\nc', 'a\r\nB', 'a\r\nB\r\nc'],
  ['a\nb', 'a\nb\n', 'A\nb', 'A\nb\n'],
  ['a\n', 'a\nb\n', 'a\nb\n', 'a\nb\n'],
  ['\uFEFFa\n', '\uFEFFx\na\n', '\uFEFFA\n', '\uFEFFx\nA\n'],
  ['a\n', 'a\nb\n', 'a\nc\n', `a\n${conflict('b\n', 'c\n')}`],
  ['a\nb\nc\n', 'c\n', 'a\nB\nc\n', `${conflict('', 'a\nB\n')}c\n`],
  ['a\nb\n', `a\n${many('x')}b\n`, 'A\nb\n', `A\n${many('x')}b\n`],
  [many('a'), many('b'), many('c'), conflict(many('b'), many('c'))],
];

/** Edited, original, published. */
const edits = [
  ['a\nx\nb', 'a\r\nb', 'a\r\nx\r\nb'],
  ['a\nx\n', 'a\r', 'a\rx\r'],
  ['x\na\n', '\uFEFFa\n', '\uFEFFx\na\n'],
  ['a\nB\nx\nc\nd', 'a\nb\r\nc\rd', 'a\nB\r\nx\r\nc\rd'],
  ['b\nc\n', 'a\nb\r\nc\n', 'b\r\nc\n'],
];

export async function checkLines(page) {
  const run = (name, cases) => page.evaluate(async ([exported, all]) => {
    const lines = await import('./lines.js');
    return all.map((each) => lines[exported](...each.slice(0, -1)));
  }, [name, cases]);
  assert.deepEqual((await run('merge', merges)).map(({ text }) => text), merges.map((each) => each.at(-1)));
  assert.deepEqual(await run('denormalize', edits), edits.map((each) => each.at(-1)));
}
