// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The client side of each protocol, for many connections on a few event loops. */
@NullMarked
package io.roster.bench.wire;

import org.jspecify.annotations.NullMarked;
