// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Compares a Spring application after a change of its configuration with a new start on the same content. */
@NullMarked
package io.roster.it.refresh;

import org.jspecify.annotations.NullMarked;
