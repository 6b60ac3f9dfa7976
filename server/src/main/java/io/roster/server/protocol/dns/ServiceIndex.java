// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.listener.ServiceNamesListener;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds existing services by their names without regard to upper and lower case. If several services differ only in
 * this, the first of the {@linkplain AccessControl#safeSpellings safe ones} in alphabetical order is found. Thread: any.
 */
final class ServiceIndex implements ServiceNamesListener {

    /** Ends each part of a key. No name of a service contains it. */
    private static final char END = '\n';

    /** Each query compares the grants of all matches, so a name with more of them finds no service. */
    private static final int MAX_MATCHES = 8;

    private static final ServiceName FIRST = new ServiceName("", "", "");

    /**
     * A service.
     *
     * @param key the parts of the DNS name from right to left, so that all names below a domain stand together
     */
    private record Entry(String key, ServiceName service) {}

    /** A service as its consumers name it, and the namespace in which it is registered. */
    private record Match(ServiceName service, String origin) {}

    private final NavigableSet<Entry> entries =
            new ConcurrentSkipListSet<>(Comparator.comparing(Entry::key).thenComparing(Entry::service));

    private final Predicate<String> shownNamespaces;
    private final AccessControl access;
    private volatile Supplier<Lineage> lineage = () -> Lineage.NONE;

    /**
     * @param shownNamespaces only their services are found
     */
    ServiceIndex(Predicate<String> shownNamespaces, AccessControl access) {
        this.access = access;
        this.shownNamespaces = shownNamespaces;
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
        if (shownNamespaces.test(service.namespace())) {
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
        List<Match> all = matches(namespace, group, name);
        if (all.size() > MAX_MATCHES) {
            return null;
        }
        for (Match match : all) {
            if (all.size() == 1 || isSafe(match.service(), all)) {
                return match.service();
            }
        }
        return null;
    }

    /** Whether another spelling keeps a service from being found. */
    boolean isDisplaced(ServiceName service) {
        return !service.equals(find(service.namespace(), service.group(), service.name()))
                && !matches(service.namespace(), service.group(), service.name())
                        .isEmpty();
    }

    /** The services that a name can mean, the inherited ones last. */
    private List<Match> matches(String namespace, String group, String name) {
        List<Match> all = new ArrayList<>();
        withKey(key(namespace, group, name)).forEach(own -> all.add(new Match(own, own.namespace())));
        Lineage present = lineage.get();
        for (String child : present.spellings(namespace)) {
            if (shownNamespaces.test(child)) {
                present.withAncestors(child).stream()
                        .skip(1)
                        .forEach(ancestor -> all.addAll(inherited(new ServiceName(child, group, name), ancestor)));
            }
        }
        return all;
    }

    private List<Match> inherited(ServiceName wanted, String ancestor) {
        List<ServiceName> found = withKey(key(ancestor, wanted.group(), wanted.name()));
        // A list that was cut must stay too long, because it may lack a service of the ancestor.
        return found.stream()
                .filter(each -> found.size() > MAX_MATCHES || each.namespace().equals(ancestor))
                .map(each -> new Match(each.in(wanted.namespace()), ancestor))
                .toList();
    }

    private List<ServiceName> withKey(String key) {
        List<ServiceName> found = new ArrayList<>();
        for (Entry entry : entries.tailSet(new Entry(key, FIRST))) {
            if (!entry.key().equals(key) || found.size() > MAX_MATCHES) {
                break;
            }
            found.add(entry.service());
        }
        return found;
    }

    /** The grants count in each namespace from which the service can get instances. */
    private boolean isSafe(ServiceName service, List<Match> all) {
        return all.stream().filter(match -> match.service().equals(service)).allMatch(match -> {
            List<ServiceName> spellings = all.stream()
                    .map(Match::service)
                    .map(each -> each.namespace().equals(service.namespace()) ? each.in(match.origin()) : each)
                    .distinct()
                    .toList();
            return access.safeSpellings(spellings).contains(service.in(match.origin()));
        });
    }

    private @Nullable ServiceName nearest(String namespace, Function<String, @Nullable ServiceName> lookup) {
        Lineage present = lineage.get();
        String id = present.spellings(namespace).stream().findFirst().orElse(namespace);
        return shownNamespaces.test(id) ? present.nearest(id, lookup) : lookup.apply(namespace);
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
