// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import java.util.List;

/**
 * Who asks for a list.
 *
 * @param zone empty for none
 * @param cluster empty for all
 * @param isNacos whether it uses a protocol of Nacos
 */
record Consumer(String namespace, String zone, String cluster, boolean healthyOnly, boolean isNacos) {
    static final String ZONE_NETWORKS = "127.0.1.0/24=a,127.0.2.0/24=b";

    static Consumer plain(String namespace, String zone) {
        return new Consumer(namespace, zone, "", false, false);
    }

    Consumer overNacos(boolean onlyHealthy) {
        return new Consumer(namespace, zone, cluster, onlyHealthy, true);
    }

    /** An address in its zone. */
    String host() {
        return "127.0." + List.of("", "a", "b").indexOf(zone) + ".9";
    }

    List<String> clusters() {
        return cluster.isEmpty() ? List.of() : List.of(cluster);
    }

    String app() {
        return String.join("-", namespace, zone, cluster, isNacos ? "nacos" : "sdk");
    }
}
