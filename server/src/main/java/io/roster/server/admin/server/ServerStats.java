// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.server.core.state.RegistryStats;
import io.roster.server.health.probe.CheckStats;
import java.util.List;

/**
 * The whole server in numbers. Immutable.
 *
 * @param uptimeMs the time since the start
 * @param streams open gRPC streams
 * @param clients clients that are connected, send heartbeats or may still return
 * @param subscriptions subscriptions of all streams
 * @param slowConsumers streams ended because their clients did not read, since the start
 * @param rejectedStreams streams refused by a limit, since the start
 * @param connections open connections of all ports
 * @param rejectedConnections connections closed by a limit, since the start
 * @param partialMessageBytes bytes in memory of requests that are not answered
 * @param unreadBytes bytes in memory of long responses that clients have not read
 * @param slowConsumerConnections connections closed because their clients did not read long responses, since the start
 * @param startupGraceMs how long the startup grace will still last if no client connects
 * @param checks health checks for which the server connects to instances
 * @param configBytes memory of configurations without their contents
 * @param listeningBytes memory of the names that clients listen to
 * @param confirmedDeregistrations those that were answered when all subscribers had the new list, since the start
 * @param unconfirmedDeregistrations those that were answered before
 * @param principals the principals that use most memory
 */
public record ServerStats(
        RegistryStats registry,
        long uptimeMs,
        int streams,
        int clients,
        long subscriptions,
        long slowConsumers,
        long rejectedStreams,
        long connections,
        long rejectedConnections,
        long partialMessageBytes,
        long unreadBytes,
        long slowConsumerConnections,
        long startupGraceMs,
        CheckStats checks,
        long configBytes,
        long listeningBytes,
        long confirmedDeregistrations,
        long unconfirmedDeregistrations,
        List<PrincipalStats> principals) {}
