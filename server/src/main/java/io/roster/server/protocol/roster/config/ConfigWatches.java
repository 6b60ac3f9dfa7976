// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.configs.Acknowledgements;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.admin.rollout.StartingClients;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ReturningListeners;
import io.roster.server.core.model.Budget;
import io.roster.server.loop.RisingClock;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import io.roster.server.transport.grpc.StreamLimits;

/** Opens the watch streams of the Config service. Its unary calls are in {@code admin.configs}. Thread: any. */
public final class ConfigWatches {

    private final ConfigWatchParts parts;

    public ConfigWatches(ConfigWatchParts parts) {
        this.parts = parts;
    }

    /** Adds Watch. */
    public void addTo(GrpcServiceBuilder service) {
        service.add(
                OutboundMarshaller.of(ConfigGrpc.getWatchMethod()),
                (call, headers) -> new ConfigWatchStream(parts, call).open());
    }
}
