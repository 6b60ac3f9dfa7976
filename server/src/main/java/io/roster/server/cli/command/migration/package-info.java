// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The commands {@code migrate}: they start, watch, finish and undo a migration from a source registry. */
@NullMarked
package io.roster.server.cli.command.migration;

import org.jspecify.annotations.NullMarked;
