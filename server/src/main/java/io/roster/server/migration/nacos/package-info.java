// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Nacos 1.4 to 3.x as the source of a move: Roster is its client here. */
@NullMarked
package io.roster.server.migration.nacos;

import org.jspecify.annotations.NullMarked;
