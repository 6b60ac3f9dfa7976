// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

/**
 * Health checks in numbers.
 *
 * @param instances how many instances have a health check on this server
 * @param run connections since the start, those to lost clients included
 * @param failed how many of these have failed
 * @param late how many checks began more than 500 ms late since the start
 */
public record CheckStats(long instances, long run, long failed, long late) {}
