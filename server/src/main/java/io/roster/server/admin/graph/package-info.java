// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The dependency graph that follows from subscriptions. */
@NullMarked
package io.roster.server.admin.graph;

import org.jspecify.annotations.NullMarked;
