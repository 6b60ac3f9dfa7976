// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import java.util.List;

/**
 * One service of a {@link Catalog}. Immutable.
 *
 * @param revision of its list; a slow start changes the list while the facts stay the same
 * @param instances for consumers without a zone
 */
record ListedService(ServiceFacts facts, long revision, long atMs, List<EurekaInstance> instances) {

    /** @param atMs the time on the wall clock */
    static ListedService of(ServiceFacts facts, long revision, long atMs) {
        return new ListedService(facts, revision, atMs, list(facts, "", atMs));
    }

    ServiceName name() {
        return facts.service();
    }

    /** Whether consumers in different zones can get different instances. */
    boolean hasZones() {
        return facts.source().settings().policy().sameZone() > 0;
    }

    List<EurekaInstance> instancesFor(String zone) {
        return zone.isEmpty() || !hasZones() ? instances : list(facts, zone, atMs);
    }

    /** Like Nacos's clients, Eureka's have no flag for the protection threshold: protected instances must look healthy. */
    private static List<EurekaInstance> list(ServiceFacts facts, String zone, long atMs) {
        return Listing.of(facts, new ListConsumer(zone, View.ALL, ListConsumer.Dialect.NACOS), atMs).entries().stream()
                .<EurekaInstance>mapMulti((entry, listed) -> {
                    EurekaInstance instance = EurekaInstance.of(facts, entry);
                    if (instance != null) {
                        listed.accept(instance);
                    }
                })
                .toList();
    }
}
