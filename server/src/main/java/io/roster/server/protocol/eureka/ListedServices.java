// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.AccessControl;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/** The services of the namespace, and the instances that they give each application. Confined to the catalog's lane. */
final class ListedServices {

    private final AccessControl access;

    /** By {@link ListedService#eurekaName}, then by their own names. Usually one; several differ only in case. */
    private final Map<String, SortedMap<String, ListedService>> spellings = new HashMap<>();

    /** Those that {@link AccessControl#safeSpellings} allows, by their own names. */
    private final Map<String, ListedService> safe = new HashMap<>();

    ListedServices(AccessControl access) {
        this.access = access;
    }

    List<ServiceName> names() {
        return spellings.values().stream()
                .flatMap(each -> each.values().stream())
                .map(ListedService::name)
                .toList();
    }

    /** Replaces or removes services, and returns the applications that this may change. */
    Set<String> update(List<ListedService> changed, Predicate<ServiceName> exists) {
        Set<String> affected = new HashSet<>();
        Multimaps.index(changed, ListedService::eurekaName).asMap().forEach((name, same) -> {
            SortedMap<String, ListedService> all = spellings.getOrDefault(name, new TreeMap<>());
            Iterables.concat(all.values(), same).forEach(each -> affected.addAll(each.applications()));
            all.keySet().forEach(safe::remove);
            same.forEach(
                    each -> all.compute(each.name().name(), (own, before) -> exists.test(each.name()) ? each : null));
            spellings.compute(name, (key, before) -> all.isEmpty() ? null : all);
            addSafe(all.values());
        });
        return affected;
    }

    /** The grants that count are those of the namespace in which the instances are registered. */
    private void addSafe(Collection<ListedService> all) {
        Multimaps.index(all, ListedService::origin).asMap().forEach((origin, from) -> {
            Set<ServiceName> allowed = Set.copyOf(access.safeSpellings(
                    all.stream().map(each -> each.name().in(origin)).toList()));
            from.stream()
                    .filter(each -> allowed.contains(each.name().in(origin)))
                    .forEach(each -> safe.put(each.name().name(), each));
        });
    }

    private Collection<ListedService> named(String eurekaName) {
        return spellings.getOrDefault(eurekaName, ImmutableSortedMap.of()).values();
    }

    /** Why Eureka's clients do not get the instances of a service; empty if they do. */
    Sentence whyLeftOut(ServiceName service) {
        Collection<ListedService> all = named(EurekaNames.folded(EurekaNames.of(service)));
        List<String> others = all.stream()
                .map(each -> each.name().name())
                .filter(each -> !each.equals(service.name()))
                .toList();
        if (others.size() == all.size()) {
            return Sentence.EMPTY;
        } else if (!safe.containsKey(service.name())) {
            return ListingText.EUREKA_SPELLING.of(Text.shown(String.join(", ", others)));
        }
        return service.name().contains(",") ? ListingText.EUREKA_COMMA.of() : Sentence.EMPTY;
    }

    /** The application as the services have it now. Each instance is registered under the application's name. */
    ListedApplication application(String app) {
        SortedMap<String, EurekaInstance> instances = new TreeMap<>();
        Set<ListedService> used = new HashSet<>();
        for (ListedService home : named(app)) {
            if (safe.containsKey(home.name().name())) {
                home.of(app).forEach((id, entry) -> {
                    Map<ListedService, Listing.Entry> entries = inAllServices(home, entry);
                    used.addAll(entries.keySet());
                    instances.merge(
                            id, instance(home, id, entry, entries), BinaryOperator.maxBy(EurekaInstance.PRECEDENCE));
                });
            }
        }
        return new ListedApplication(app, ImmutableSortedMap.copyOfSorted(instances), used);
    }

    private Map<ListedService, Listing.Entry> inAllServices(ListedService home, Listing.Entry entry) {
        EurekaFields fields = entry.facts().instance().eureka();
        Map<ListedService, Listing.Entry> entries = new LinkedHashMap<>(Map.of(home, entry));
        if (fields != null) {
            fields.services().names().stream()
                    .map(safe::get)
                    .filter(Objects::nonNull)
                    .forEach(other ->
                            other.of(fields.app()).get(fields.id()).forEach(each -> entries.putIfAbsent(other, each)));
        }
        return entries;
    }

    private static EurekaInstance instance(
            ListedService home, String id, Listing.Entry entry, Map<ListedService, Listing.Entry> entries) {
        Instance values = entry.facts().effective();
        for (Listing.Entry each : Iterables.skip(entries.values(), 1)) {
            InstanceOverride override = each.facts().override();
            values = override == null ? values : override.applyTo(values);
        }
        return new EurekaInstance(
                home.eurekaName(),
                id,
                entries.keySet().stream().map(ListedService::name).toList(),
                values,
                home.zoneOf(values),
                status(entries.values(), values),
                EurekaInstance.Action.ADDED);
    }

    /**
     * A drain, an override or a failed check counts in whichever service it is. A failed check gives UNKNOWN, because Spring
     * copies the listed status into its own health, so DOWN would keep the check failing.
     */
    private static EurekaStatus status(Collection<Listing.Entry> entries, Instance values) {
        EurekaFields fields = values.eureka();
        EurekaStatus own = fields == null ? EurekaStatus.UP : fields.state().status();
        if (entries.stream().anyMatch(ListedServices::isTakenOut)) {
            return EurekaStatus.OUT_OF_SERVICE;
        } else if (entries.stream().allMatch(each -> each.reason() == Listing.Reason.DISABLED)) {
            return own == EurekaStatus.STARTING ? own : EurekaStatus.OUT_OF_SERVICE;
        } else if (entries.stream().allMatch(each -> each.facts().effective().isHealthy())
                || entries.stream().anyMatch(ListedServices::isProtected)) {
            return EurekaStatus.UP;
        }
        boolean isOnlyCheck = entries.stream()
                .allMatch(each ->
                        each.facts().instance().isHealthy() && !each.facts().isTimedOut());
        return isOnlyCheck || own == EurekaStatus.UNKNOWN ? EurekaStatus.UNKNOWN : EurekaStatus.DOWN;
    }

    private static boolean isTakenOut(Listing.Entry entry) {
        return entry.reason() == Listing.Reason.DRAINED
                || entry.reason() == Listing.Reason.DISABLED_BY_OVERRIDE
                || entry.facts().effective().weight() == 0;
    }

    private static boolean isProtected(Listing.Entry entry) {
        Instance seen = entry.seen();
        return entry.reason() == Listing.Reason.PROTECTED && seen != null && seen.isHealthy();
    }
}
