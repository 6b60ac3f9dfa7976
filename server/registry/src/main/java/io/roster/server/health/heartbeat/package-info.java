// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Checks the heartbeats of instances every few seconds. */
@NullMarked
package io.roster.server.health.heartbeat;

import org.jspecify.annotations.NullMarked;
