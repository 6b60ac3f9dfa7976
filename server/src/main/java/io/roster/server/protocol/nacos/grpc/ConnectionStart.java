// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.proto.cluster.v1.FindConnectionsRequest;
import io.roster.proto.cluster.v1.RecentConnection;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.text.Text;
import org.jspecify.annotations.Nullable;

/** How a connection has begun, for {@link NextConnections} and {@link RedirectedClients}. Thread: any; its first requests are guarded by its monitor. */
final class ConnectionStart {
    /** A reconnecting client uses its next connection only after closing the former one. The server may see that this much later. */
    private static final long OVERTAKING_MS = 1_000;

    private final String host;

    /** A hash of the client's version and labels; null before the handshake. */
    private final @Nullable Integer handshake;

    private final long atMs;

    private long firstReadMs = Long.MAX_VALUE;
    private String firstAddress = "";
    private boolean hasEnded;

    ConnectionStart(String host, @Nullable Integer handshake, long atMs) {
        this.host = host;
        this.handshake = handshake;
        this.atMs = atMs;
    }

    static String address(InstanceKey instance) {
        return Text.address(instance.ip(), instance.port());
    }

    String host() {
        return host;
    }

    /** The same for all connections of one client, and for similar clients on its host. */
    String kind() {
        return host + ' ' + handshake;
    }

    long ageMs(long nowMs) {
        return nowMs - atMs;
    }

    /** The client has subscribed to a service, or has queried one. */
    synchronized void onRead(long nowMs) {
        firstReadMs = Math.min(firstReadMs, nowMs);
    }

    synchronized boolean hasRead() {
        return firstReadMs != Long.MAX_VALUE;
    }

    synchronized void onRegister(InstanceKey instance) {
        if (firstAddress.isEmpty()) {
            firstAddress = address(instance);
        }
    }

    synchronized void end() {
        hasEnded = true;
    }

    /** Whether it may be the next connection of a client on the same host. */
    synchronized boolean mayFollow(FindConnectionsRequest former, long nowMs) {
        boolean isConsumer = firstAddress.isEmpty() && hasRead() && nowMs - firstReadMs >= OVERTAKING_MS;
        return !hasEnded && !isConsumer && (handshake == null || handshake == former.getHandshake());
    }

    synchronized RecentConnection describe(long nowMs) {
        return RecentConnection.newBuilder()
                .setAgeMs(ageMs(nowMs))
                .setHasRead(hasRead())
                .setFirstAddress(firstAddress)
                .build();
    }
}
