// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Collects the facts about missing clients, and carries out what the eviction rule decides. */
@NullMarked
package io.roster.server.health.eviction;

import org.jspecify.annotations.NullMarked;
