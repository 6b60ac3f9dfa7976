// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Another Roster as the source of a move: this server is its client here. */
@NullMarked
package io.roster.server.migration.roster;

import org.jspecify.annotations.NullMarked;
