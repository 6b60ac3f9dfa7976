// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Clients that send requests, at a fixed rate or as fast as replies arrive, and measure the latencies. */
@NullMarked
package io.roster.bench.load;

import org.jspecify.annotations.NullMarked;
