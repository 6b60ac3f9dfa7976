// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceNamesListener;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds existing services by their names without regard to upper and lower case. If several services differ only in this,
 * the first one in alphabetical order is found. Thread: any.
 */
final class ServiceIndex implements ServiceNamesListener {

    /** Ends each part of a key. No name of a service contains it. */
    private static final char END = '\n';

    private static final ServiceName FIRST = new ServiceName("", "", "");

    /**
     * A service.
     *
     * @param key the parts of the DNS name from right to left, so that all names below a domain stand together
     */
    private record Entry(String key, ServiceName service) {}

    private final NavigableSet<Entry> entries =
            new ConcurrentSkipListSet<>(Comparator.comparing(Entry::key).thenComparing(Entry::service));

    private final Set<String> hiddenNamespaces;
    private volatile Supplier<Lineage> lineage = () -> Lineage.NONE;

    /**
     * @param hiddenNamespaces their services are not found
     */
    ServiceIndex(Set<String> hiddenNamespaces) {
        this.hiddenNamespaces = hiddenNamespaces;
    }

    /** Adds the services of a registry, and from now on all later ones. */
    void follow(Registry registry) {
        lineage = registry.inheritance()::lineage;
        registry.onServiceNames(this);
        Iterator<ServiceName> present = registry.names(null, null, null);
        while (present.hasNext()) {
            ServiceName service = present.next();
            onListed(service);
            if (!registry.exists(service)) {
                // It has ceased to exist meanwhile, and the call for that may have come first.
                onUnlisted(service);
            }
        }
    }

    private static Entry entry(ServiceName service) {
        return new Entry(key(service.namespace(), service.group(), service.name()), service);
    }

    private static String key(String namespace, String group, String name) {
        StringBuilder key =
                new StringBuilder(namespace).append(END).append(group).append(END);
        // A dot in the name of a service separates labels of its DNS name.
        int end = name.length();
        while (end >= 0) {
            int dot = name.lastIndexOf('.', end - 1);
            key.append(name, dot + 1, end).append(END);
            end = dot;
        }
        return key.toString().toLowerCase(Locale.ROOT);
    }

    @Override
    public void onListed(ServiceName service) {
        if (!hiddenNamespaces.contains(service.namespace())) {
            entries.add(entry(service));
        }
    }

    @Override
    public void onUnlisted(ServiceName service) {
        entries.remove(entry(service));
    }

    /** The service with this name, also an inherited one, or null. */
    @Nullable
    ServiceName find(String namespace, String group, String name) {
        return nearest(namespace, each -> {
            String key = key(each, group, name);
            Entry found = entries.ceiling(new Entry(key, FIRST));
            return found != null && found.key().equals(key) ? found.service() : null;
        });
    }

    private @Nullable ServiceName nearest(String namespace, Function<String, @Nullable ServiceName> lookup) {
        Lineage present = lineage.get();
        String id = present.spelled(namespace);
        return hiddenNamespaces.contains(id) ? lookup.apply(namespace) : present.nearest(id, lookup);
    }

    /**
     * Whether a service has a DNS name that ends with these labels.
     *
     * @param labels at the end the namespace, before it the group, before it the end of the service's name
     */
    boolean hasAnyBelow(List<String> labels) {
        return nearest(labels.get(labels.size() - 1), each -> firstBelow(each, labels)) != null;
    }

    private @Nullable ServiceName firstBelow(String namespace, List<String> labels) {
        StringBuilder start = new StringBuilder(namespace).append(END);
        for (int i = labels.size() - 2; i >= 0; i--) {
            start.append(labels.get(i)).append(END);
        }
        String key = start.toString().toLowerCase(Locale.ROOT);
        Entry found = entries.ceiling(new Entry(key, FIRST));
        return found != null && found.key().startsWith(key) ? found.service() : null;
    }
}
