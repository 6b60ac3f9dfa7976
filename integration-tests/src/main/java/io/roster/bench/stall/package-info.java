// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Finds the cause of each slow push, from what the server and the load generator did meanwhile. */
@NullMarked
package io.roster.bench.stall;

import org.jspecify.annotations.NullMarked;
