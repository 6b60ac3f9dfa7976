// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import java.util.List;
import java.util.Map;

/** One service of a {@link Catalog}. Catalogs share the same object while the service does not change. Immutable. */
final class ListedService {

    private final ServiceFacts facts;
    private final long revision;
    private final long atMs;
    private final String application;
    private final List<EurekaInstance> instances;
    private final Map<String, EurekaInstance> byId;

    /**
     * @param revision of its list; a slow start changes the list while the facts stay the same
     * @param atMs the time on the wall clock
     */
    ListedService(ServiceFacts facts, long revision, long atMs) {
        this.facts = facts;
        this.revision = revision;
        this.atMs = atMs;
        this.application = EurekaInstance.applicationOf(facts.service().name());
        this.instances = list(facts, "", atMs);
        this.byId = EurekaInstance.byId(instances.stream());
    }

    boolean isBuiltFrom(ServiceFacts otherFacts, long otherRevision) {
        return revision == otherRevision && facts.equals(otherFacts);
    }

    String application() {
        return application;
    }

    /** For consumers without a zone. */
    List<EurekaInstance> instances() {
        return instances;
    }

    ServiceName name() {
        return facts.service();
    }

    /** Whether consumers in different zones can get different instances. */
    boolean hasZones() {
        return facts.source().settings().policy().sameZone() > 0;
    }

    /** The instances that consumers in a zone get, sorted by their IDs. */
    Map<String, EurekaInstance> byId(String zone) {
        return zone.isEmpty() || !hasZones() ? byId : EurekaInstance.byId(list(facts, zone, atMs).stream());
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
