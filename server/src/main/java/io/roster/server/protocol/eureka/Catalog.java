// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Collections2;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The services that Eureka's clients can see, at one moment. Immutable, apart from its cache. Thread: any. */
final class Catalog {

    /** Zones times sets of grants times formats; further responses are encoded again. */
    private static final int MAX_ENCODED = 64;

    /** In the order of their names. */
    final Map<ServiceName, ListedService> services;

    final CatalogHistory history;
    final boolean hasZones;

    private final ListMultimap<String, ListedService> byApplication;
    private final Supplier<ListMultimap<String, EurekaInstance>> byId = Suppliers.memoize(this::index);
    private final Cache<Object, byte[]> encoded =
            CacheBuilder.newBuilder().maximumSize(MAX_ENCODED).softValues().build();

    Catalog(Map<ServiceName, ListedService> services, CatalogHistory history) {
        this.services = services;
        this.history = history;
        this.byApplication = Multimaps.index(services.values(), ListedService::application);
        this.hasZones = services.values().stream().anyMatch(ListedService::hasZones);
    }

    /** The instances with an ID, in any service and zone. */
    List<EurekaInstance> withId(String id) {
        return byId.get().get(id);
    }

    /** The same for one application. Unlike the other lookup, it needs no index of all instances. */
    List<EurekaInstance> withId(String app, String id) {
        return byApplication.get(EurekaInstance.applicationOf(app)).stream()
                .map(each -> each.byId("").get(id))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Encodes a response once. Concurrent requests for it wait for the first. */
    byte[] encoded(Object key, Supplier<byte[]> encoder) {
        return encoded.asMap().computeIfAbsent(key, first -> encoder.get());
    }

    private ListMultimap<String, EurekaInstance> index() {
        return Multimaps.index(
                Iterables.concat(Collections2.transform(services.values(), ListedService::instances)),
                EurekaInstance::id);
    }
}
