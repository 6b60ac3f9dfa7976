// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.node;

import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.health.probe.CheckSettings;

/**
 * The settings of the registry itself, without its ports.
 *
 * @param maxClients the maximum number of clients
 * @param quota how much the clients of one principal may use
 * @param startupGraceMs the quiet time after which startup grace ends; 0: no startup grace
 * @param maxStartupGraceMs the longest startup grace
 * @param minReturnMs how long clients that were restored at the start have to return at least, even if startup grace ends
 *     earlier
 * @param pauseGraceMs how long clients have to reconnect after a process pause
 * @param healthCheckPeriodMs the time between two health checks
 * @param isHealthChecked whether heartbeats are checked
 * @param checks the settings of health checks for which the server connects to instances
 * @param slowConsumerTimeoutMs the time after which a slow consumer is disconnected; 0: never
 */
public record NodeSettings(
        Limits limits,
        int maxClients,
        PrincipalQuota quota,
        long startupGraceMs,
        long maxStartupGraceMs,
        long minReturnMs,
        long pauseGraceMs,
        long healthCheckPeriodMs,
        boolean isHealthChecked,
        CheckSettings checks,
        long slowConsumerTimeoutMs,
        TrafficSettings traffic) {}
