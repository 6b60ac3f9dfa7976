// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The drafts that localStorage cannot take, in IndexedDB. Operations take effect in the order of their calls.
import { root } from './api.js';

/** @import { Draft } from './drafts.js' */

const STORE = 'drafts';

/** @type {Promise<IDBDatabase> | undefined} */
let database;

/** @returns {Promise<IDBDatabase>} */
const open = () => new Promise((resolve, reject) => {
  const request = indexedDB.open(`${root}drafts`);
  request.onupgradeneeded = () => request.result.createObjectStore(STORE);
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

/** @param {IDBTransactionMode} mode @param {(store: IDBObjectStore) => IDBRequest} operation */
async function transact(mode, operation) {
  database ??= open();
  const transaction = (await database).transaction(STORE, mode);
  const request = operation(transaction.objectStore(STORE));
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve(request.result);
    transaction.onabort = () => reject(transaction.error);
  });
}

/** @param {string} path @returns {Promise<Draft | undefined>} */
export const readLarge = (path) => transact('readonly', (store) => store.get(path));

/** @param {string} path @param {Draft} draft */
export const writeLarge = (path, draft) => transact('readwrite', (store) => store.put(draft, path));

/** @param {string} path */
export const removeLarge = (path) => transact('readwrite', (store) => store.delete(path));

export const removeAllLarge = () => transact('readwrite', (store) => store.clear());
