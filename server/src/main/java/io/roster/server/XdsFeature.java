// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.node.RegistryNode;
import io.roster.server.protocol.xds.XdsServices;
import io.roster.server.security.AccessControl;

/** Composes the xDS protocol from the parts of a server. */
final class XdsFeature {

    private XdsFeature() {}

    static XdsServices of(RegistryNode node, SharedParts parts) {
        AccessControl access = parts.access;
        return new XdsServices(
                node.registry(),
                access,
                node.clients(),
                node.fanouts(),
                parts.limits.listening(),
                parts.limits.streams(),
                parts.discoveryClients);
    }
}
