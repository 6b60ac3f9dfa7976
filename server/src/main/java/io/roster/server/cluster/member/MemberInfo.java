// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

/**
 * What a server of the cluster says of itself.
 *
 * @param nodeName the value of {@code node-name}, or the address of its cluster port
 * @param host the address at which clients reach it
 * @param port its main port; 0 if it is not known
 * @param grpcPort its gRPC port
 * @param epoch identifies its run; 0 if it is not known
 * @param version the version of its software; empty if it is not known
 * @param streams the number of its gRPC streams
 */
public record MemberInfo(
        String nodeName, String host, int port, int grpcPort, long epoch, String version, Phase phase, int streams) {

    /** Whether a server has clients. */
    public enum Phase {
        /** The server is not connected. */
        UNKNOWN,
        /** It accepts no clients yet, because it does not know all registrations. */
        JOINING,
        SERVING,
        /** It stops, and sends its clients to other servers. */
        LEAVING
    }
}
