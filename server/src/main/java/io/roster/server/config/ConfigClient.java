// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.client.ClientHosts;
import io.roster.server.client.ClientInfo;
import java.util.Map;

/**
 * What decides the version that a client gets. One value serves all keys of a connection.
 *
 * @param user empty without authentication
 * @param app as it was sent; most Nacos clients send a placeholder
 * @param process the ID that its process reports, or empty
 */
public record ConfigClient(String user, String app, ClientHosts hosts, String process, Map<String, String> labels) {

    /** Its identity when it reads a configuration in a namespace. */
    public ListenerIdentity identity(String namespace) {
        return new ListenerIdentity(namespace, user, ClientInfo.isAppName(app) ? app : "", hosts.own(), process);
    }
}
