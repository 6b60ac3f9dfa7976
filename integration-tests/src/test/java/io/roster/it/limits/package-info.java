// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Sends requests of the maximum size to all calls of a real server with a small heap. */
@NullMarked
package io.roster.it.limits;

import org.jspecify.annotations.NullMarked;
