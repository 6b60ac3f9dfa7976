// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Checks that subscribers receive correct updates and end with the correct lists. */
@NullMarked
package io.roster.bench.convergence;

import org.jspecify.annotations.NullMarked;
