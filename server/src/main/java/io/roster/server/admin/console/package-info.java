// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The web console: its files, its login and its live events. Its pages use the native protocol over HTTP. */
@NullMarked
package io.roster.server.admin.console;

import org.jspecify.annotations.NullMarked;
