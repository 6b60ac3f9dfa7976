// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Puts a user's load on a running cluster, and judges whether the cluster carries it. */
@NullMarked
package io.roster.bench.sizing;

import org.jspecify.annotations.NullMarked;
