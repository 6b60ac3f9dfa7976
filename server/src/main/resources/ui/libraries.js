// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Loads large libraries when a page first needs them.
import { t } from './text.js';

/** @type {Map<string, Promise<unknown>>} */
const loaded = new Map();

/** Only files of the console's own directory become scripts. */
const rules = {
  /** @param {string} file */
  createScriptURL(file) {
    if (!/^[\w.-]+\.js$/.test(file)) throw new Error(`script: ${file} (expected: a file of the console)`);
    return file;
  },
};

/** @type {typeof rules} */
const policy = Reflect.get(window, 'trustedTypes')?.createPolicy('libraries', rules) ?? rules;

/** @param {string} file */
const add = (file) => new Promise((resolve, reject) => {
  const element = file.endsWith('.css')
    ? Object.assign(document.createElement('link'), { rel: 'stylesheet', href: file })
    : Object.assign(document.createElement('script'), { src: policy.createScriptURL(file) });
  element.onload = resolve;
  element.onerror = () => {
    loaded.delete(file);
    element.remove();
    reject(new Error(t('{0} could not be loaded. Reload the page.', file)));
  };
  // The console's own styles come later, so they override those of a library.
  document.head.prepend(element);
});

/**
 * Loads classic scripts and styles in the given order, each once. The next call retries a file that failed.
 * @param {string[]} files
 */
export async function load(...files) {
  for (const file of files) {
    if (!loaded.has(file)) loaded.set(file, add(file));
    await loaded.get(file);
  }
}
