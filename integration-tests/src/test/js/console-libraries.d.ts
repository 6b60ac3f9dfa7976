// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The server takes this module from a library's jar, which has no types.
declare module '*/preact.js';
