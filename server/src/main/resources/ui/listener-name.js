// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The one name of a listener's process: its application, and the address of its instance.
import { count, t } from './text.js';

/** @typedef {{ app?: string, address: string, guessed?: boolean }} Name */

/** @type {(name: Name) => string} */
export const appText = ({ app = '', guessed }) => (guessed ? t('{0} (guessed)', app) : app);

/** @type {(name: Name) => string} */
export const nameText = (name) => (name.app ? t('{0} at {1}', appText(name), name.address) : name.address);

/** @type {(names: Name[], total: number) => string} */
export const namesText = (names, total) => names.map(nameText).join(', ')
  + (total > names.length ? ` ${t('and {0} more', count(total - names.length))}` : '');
