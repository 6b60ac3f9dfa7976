// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Compares today's programs with those of released states, which the folder {@code released} has recorded. */
@NullMarked
package io.roster.it.released;

import org.jspecify.annotations.NullMarked;
