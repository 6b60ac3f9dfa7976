// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// One application has applied a configuration, and another has rejected it.
import { open, see } from './browser.mjs';

await open('config/public/DEFAULT_GROUP/shop.yaml?tab=listeners');
await see('rejected:');
await see('applied');
await see('1 of 2 listeners are up to date');
await see('this server');
