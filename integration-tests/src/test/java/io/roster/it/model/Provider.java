// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An instance that may be registered. Its port identifies it.
 *
 * @param ip the address that it registers
 * @param host the address from which it connects
 */
record Provider(
        int port, String namespace, String ip, String host, String cluster, String zone, String app, Kind kind) {
    enum Kind {
        SDK,
        NACOS_HTTP,
        PERSISTENT
    }

    static List<Provider> all(String parent, String child) {
        return List.of(
                new Provider(1, parent, "127.0.8.1", "127.0.0.1", "x", "a", "blue", Kind.SDK),
                new Provider(2, parent, "127.17.0.2", "127.0.8.2", "x", "a", "green", Kind.NACOS_HTTP),
                new Provider(3, parent, "127.0.8.3", "127.0.0.1", "x", "b", "blue", Kind.PERSISTENT),
                new Provider(4, parent, "127.18.0.4", "127.0.0.1", "x", "b", "green", Kind.SDK),
                new Provider(5, parent, "127.0.8.1", "127.0.8.1", "y", "a", "blue", Kind.NACOS_HTTP),
                new Provider(6, child, "127.17.0.6", "127.0.8.6", "x", "b", "blue", Kind.NACOS_HTTP),
                new Provider(7, child, "127.0.8.1", "127.0.0.1", "x", "a", "green", Kind.PERSISTENT));
    }

    Map<String, String> metadata() {
        return new TreeMap<>(Map.of("zone", zone, "application", app, "roster.check", "none"));
    }

    @Override
    public String toString() {
        return ip + ':' + port;
    }
}
