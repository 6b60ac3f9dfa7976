// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.server.protocol.roster.call.WatchMethod;
import io.roster.server.transport.grpc.GrpcServiceBuilder;

/** Opens the watch streams of the Config service. Its unary calls are in {@code admin.configs}. Thread: any. */
public final class ConfigWatches {

    private final ConfigWatchParts parts;

    public ConfigWatches(ConfigWatchParts parts) {
        this.parts = parts;
    }

    /** Adds Watch. */
    public void addTo(GrpcServiceBuilder service) {
        service.add(
                WatchMethod.of(ConfigGrpc.getWatchMethod()),
                (call, headers) -> new ConfigWatchStream(parts, call).open());
    }
}
