// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The fleet test: every kind of client goes through every fault of a cluster, and is judged by what it sees. */
@NullMarked
package io.roster.it.fleet;

import org.jspecify.annotations.NullMarked;
