// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The log of the program: its lines, its queue and its limits. */
@NullMarked
package io.roster.server.cli.logging;

import org.jspecify.annotations.NullMarked;
