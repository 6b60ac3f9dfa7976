// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Assembles a registry without ports from its shards, clients, pushes and health checks. */
@NullMarked
package io.roster.server.node;

import org.jspecify.annotations.NullMarked;
