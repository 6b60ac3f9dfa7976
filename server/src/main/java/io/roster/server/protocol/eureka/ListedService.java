// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The {@link Listing} of one service, by the applications and IDs of its instances. Immutable, apart from its cache. */
final class ListedService {

    private static final int MAX_CACHED_ZONES = 16;

    private final ServiceFacts facts;
    private final long atMs;
    private final String eurekaName;
    private final Map<String, ListMultimap<String, Listing.Entry>> byApplication = new HashMap<>(2);
    private final Map<String, Set<InstanceKey>> inOtherZones = new ConcurrentHashMap<>();

    /** @param atMs the time on the wall clock */
    ListedService(ServiceFacts facts, long atMs) {
        this.facts = facts;
        this.atMs = atMs;
        this.eurekaName = EurekaNames.folded(EurekaNames.of(facts.service()));
        for (Listing.Entry entry : Lists.transform(entries(""), ListedService::withFieldsOfReplica)) {
            EurekaFields fields = entry.facts().instance().eureka();
            boolean hasOwnNames = fields != null && !fields.isPartial();
            boolean isListed = entry.reason() != Listing.Reason.SHADOWED && entry.reason() != Listing.Reason.RESERVE;
            // Clients would split the service's name, and find the instance under names outside its user's grants.
            if (isListed && (hasOwnNames || !eurekaName.contains(","))) {
                byApplication
                        .computeIfAbsent(
                                fields != null && hasOwnNames ? fields.app() : eurekaName,
                                first -> ArrayListMultimap.create(2, 1))
                        .put(fields == null ? idOf(entry.facts().key()) : fields.id(), entry);
            }
        }
    }

    ServiceName name() {
        return facts.service();
    }

    /** Its name as Eureka's clients compare it. */
    String eurekaName() {
        return eurekaName;
    }

    /** The namespace whose instances consumers get. */
    String origin() {
        return facts.source().service().namespace();
    }

    Set<String> applications() {
        return byApplication.keySet();
    }

    /** The instances of an application by their IDs. */
    ListMultimap<String, Listing.Entry> of(String app) {
        return byApplication.getOrDefault(app, ImmutableListMultimap.of());
    }

    String zoneOf(Instance instance) {
        return facts.zones().of(instance);
    }

    /** Whether consumers in different zones can get different instances. */
    boolean hasZones() {
        return facts.source().settings().policy().sameZone() > 0;
    }

    /** The instances that consumers in a zone do not get. */
    Set<InstanceKey> hiddenFrom(String zone) {
        if (inOtherZones.size() > MAX_CACHED_ZONES) {
            inOtherZones.clear();
        }
        return inOtherZones.computeIfAbsent(
                zone,
                first -> entries(zone).stream()
                        .filter(each -> each.reason() == Listing.Reason.OTHER_ZONE)
                        .map(each -> each.facts().key())
                        .collect(Collectors.toSet()));
    }

    /** Like Nacos's clients, Eureka's have no flag for the protection threshold: protected instances must look healthy. */
    private List<Listing.Entry> entries(String zone) {
        return Listing.of(facts, new ListConsumer(zone, View.ALL, ListConsumer.Dialect.NACOS), atMs)
                .entries();
    }

    /** Sites exchange only metadata, and clients must call the host name that an instance has at its own site. */
    private static Listing.Entry withFieldsOfReplica(Listing.Entry entry) {
        Instance instance = entry.facts().instance();
        return instance.eureka() == null && MigrationMarks.isCopy(instance)
                ? new Listing.Entry(
                        entry.service(),
                        entry.facts().withInstance(EurekaMetadata.read(instance)),
                        entry.seen(),
                        entry.reason())
                : entry;
    }

    /** An instance of another protocol gets an ID in the form that Spring uses. */
    private String idOf(InstanceKey key) {
        return key.ip() + ':' + name().name() + ':' + key.port();
    }
}
