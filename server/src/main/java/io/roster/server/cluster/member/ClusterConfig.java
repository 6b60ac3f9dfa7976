// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import java.util.Map;

/**
 * How a server takes part in a cluster.
 *
 * @param nodeName the name that operators have given this server, or empty
 * @param host the address at which clients reach this server
 * @param port the main port of this server
 * @param grpcPort its gRPC port
 * @param lossGraceMs how long the instances of an ended member's clients stay, so that the clients can connect to another
 *     member
 * @param partitionGraceMs the same for a member that does not answer; it may still work
 * @param settings the values of settings that must be the same on all servers
 */
public record ClusterConfig(
        String nodeName,
        String host,
        int port,
        int grpcPort,
        long lossGraceMs,
        long partitionGraceMs,
        Map<String, String> settings) {}
