// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.core.model.Budget;
import io.roster.server.protocol.roster.call.WatchMethod;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;

/** Opens the streams of the Registry service. Thread: any. */
public final class RegistryStreams {

    private final ConnectParts parts;
    private final Budget listening;
    private final int maxMessageBytes;
    private final GroupWatches groups = new GroupWatches();

    /**
     * Creates the streams' shared state, which then follows the names of the registry.
     *
     * @param listening is charged for the names of WatchServices calls
     * @param maxMessageBytes a longer message on a stream is refused
     */
    public RegistryStreams(ConnectParts parts, Budget listening, int maxMessageBytes) {
        this.parts = parts;
        this.listening = listening;
        this.maxMessageBytes = maxMessageBytes;
        parts.registry().inheritance().onNames(groups::onChange);
    }

    /** Adds Connect, Watch and WatchServices. */
    public void addTo(GrpcServiceBuilder service) {
        service.add(
                        OutboundMarshaller.of(RegistryGrpc.getConnectMethod(), new InboundMarshaller(maxMessageBytes)),
                        (call, headers) -> new ConnectStream(parts, call).open())
                .add(
                        WatchMethod.of(RegistryGrpc.getWatchMethod()),
                        (call, headers) -> new WatchStream(parts, call).open())
                .add(
                        WatchMethod.of(RegistryGrpc.getWatchServicesMethod()),
                        (call, headers) -> new WatchServicesStream(parts, groups, listening, call).open());
    }
}
