// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.google.common.net.HostAndPort;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Asks Nacos clients on gRPC to connect again. Thread: any. */
@FunctionalInterface
public interface ClientMover {
    /**
     * Asks some clients. Their instances stay listed meanwhile.
     *
     * @param clients their ids
     * @param server the main port to which they should connect; with null, each takes the next address of its list
     */
    void move(Set<String> clients, @Nullable HostAndPort server);
}
