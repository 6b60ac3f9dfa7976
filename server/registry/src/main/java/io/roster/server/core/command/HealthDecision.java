// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

/** What happens to a registration after a health check. */
public enum HealthDecision {
    KEEP,
    MARK_UNHEALTHY,
    REMOVE
}
