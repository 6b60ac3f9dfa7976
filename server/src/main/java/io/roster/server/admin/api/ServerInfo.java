// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.durable.DurableLogView;
import io.roster.server.outcome.Problem;
import io.roster.server.text.Sentence;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The properties of the server that operators can read, except for those of the registry.
 *
 * @param settings the settings in force, by the name of their option
 * @param ports the limits of each port
 * @param unread the limit for responses that clients have not read
 * @param listening the memory of what clients listen to and ask for, by their names: configurations, services, resources
 * @param streams the limits of all gRPC streams
 * @param state whether the server accepts requests now
 * @param durableLog the log of the durable data
 * @param problems what fails in the background
 * @param members the servers of the cluster
 * @param dns says by which DNS name a service is found; empty if DNS is off
 * @param plainTextClients the hosts that use plain text although the server has a certificate
 */
public record ServerInfo(
        ServerIdentity identity,
        Map<String, String> settings,
        List<PortLimits> ports,
        UnreadResponses unread,
        Budget listening,
        StreamLimits streams,
        Supplier<ServerState> state,
        Supplier<DurableLogView> durableLog,
        Supplier<List<Problem>> problems,
        Members members,
        Function<ServiceName, Sentence> dns,
        Supplier<List<String>> plainTextClients) {}
