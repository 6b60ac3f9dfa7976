// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  // Tests run in Node.js, and pass functions to the browser.
  { languageOptions: { globals: globals.browser } },
  { ignores: ['server/src/main/**'], languageOptions: { globals: globals.node } },
];
