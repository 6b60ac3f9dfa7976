// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What all xDS streams share.
 *
 * @param limits the limits of all gRPC streams
 * @param streams the open streams
 */
record XdsContext(ProtocolContext shared, StreamLimits limits, Set<DiscoveryStream<?>> streams, AtomicLong serial) {

    /** The service with a name; null if no service can have it. */
    @Nullable
    ServiceName service(String name) {
        return ResourceNames.service(name, shared.registry().limits());
    }
}
