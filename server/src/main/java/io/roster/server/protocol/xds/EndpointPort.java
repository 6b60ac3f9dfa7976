// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.primitives.Ints;
import io.roster.proto.xds.Node;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;

/** Which port of an instance a client calls. */
enum EndpointPort {
    /** A proxy such as Envoy may forward any protocol. */
    REGISTERED,
    /** The one in the metadata, if an application has registered its HTTP port, as with grpc-spring. */
    GRPC;

    private static final String METADATA = "gRPC_port";

    /** The gRPC libraries call themselves "gRPC Java", "gRPC Go", "gRPC C-core linux" and so on. */
    static EndpointPort of(Node node) {
        return node.getUserAgentName().startsWith("gRPC") ? GRPC : REGISTERED;
    }

    /** The instance at this port. As in the SDK's name resolver, metadata that is no port is ignored. */
    Instance applyTo(Instance instance) {
        String text = instance.metadata().get(METADATA);
        Integer port = this == GRPC && text != null ? Ints.tryParse(text.strip()) : null;
        if (port == null || port < 1 || port > 65_535) {
            return instance;
        }
        InstanceKey key =
                new InstanceKey(instance.key().ip(), port, instance.key().cluster());
        return instance.like(key, instance.weight(), instance.isEnabled(), instance.isHealthy());
    }
}
