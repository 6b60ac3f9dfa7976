// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import io.roster.server.admin.clients.DiscoveryClients;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What all xDS streams use.
 *
 * @param listening the memory of what clients listen to
 * @param limits the limits of all gRPC streams
 * @param streams the open streams
 */
record DiscoveryParts(
        Registry registry,
        AccessControl access,
        ClientManager clients,
        Fanouts fanouts,
        Budget listening,
        StreamLimits limits,
        DiscoveryClients discoveryClients,
        Set<DiscoveryStream<?>> streams,
        AtomicLong serial) {

    /** The service with a name; null if no service can have it. */
    @Nullable
    ServiceName service(String name) {
        return ResourceNames.service(name, registry.limits());
    }
}
