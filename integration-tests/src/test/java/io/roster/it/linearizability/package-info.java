// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Records what clients do to the durable data of a cluster under faults, and checks that it is linearizable and that no
 * listener goes back. {@code ClusterHistoryIT} is the test.
 */
@NullMarked
package io.roster.it.linearizability;

import org.jspecify.annotations.NullMarked;
