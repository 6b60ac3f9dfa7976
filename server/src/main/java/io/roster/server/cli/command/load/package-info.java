// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The command {@code load-test}. Its clients are in the module {@code server/load-generator}. */
@NullMarked
package io.roster.server.cli.command.load;

import org.jspecify.annotations.NullMarked;
