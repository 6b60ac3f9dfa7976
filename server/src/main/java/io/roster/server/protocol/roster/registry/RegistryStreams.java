// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServerIdentity;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.client.ClientManager;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ListenerEndings;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import io.roster.server.transport.grpc.StreamLimits;

/** Opens the streams of the Registry service. Thread: any. */
public final class RegistryStreams {

    private final ConnectParts parts;
    private final int maxMessageBytes;

    /** @param maxMessageBytes a longer message on a stream is refused */
    public RegistryStreams(ConnectParts parts, int maxMessageBytes) {
        this.parts = parts;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Adds Connect and Watch. */
    public void addTo(GrpcServiceBuilder service) {
        service.add(
                        OutboundMarshaller.of(RegistryGrpc.getConnectMethod(), new InboundMarshaller(maxMessageBytes)),
                        (call, headers) -> new ConnectStream(parts, call).open())
                .add(
                        OutboundMarshaller.of(RegistryGrpc.getWatchMethod()),
                        (call, headers) -> new WatchStream(parts, call).open());
    }
}
