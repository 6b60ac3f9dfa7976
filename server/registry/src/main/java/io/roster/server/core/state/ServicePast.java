// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The facts of a service at earlier times: the present ones, with the later changes undone. Immutable. */
public final class ServicePast {
    private final ServiceName service;
    private final Map<String, Level> levels;
    private final PastParents parents;

    /**
     * The service in one namespace.
     *
     * @param changes the oldest first; all that came after {@code knownSinceMs}
     */
    record Level(ServiceFacts present, List<FactChange> changes, long knownSinceMs) {}

    /** @param levels its own, and those of all namespaces that it has inherited from */
    ServicePast(ServiceName service, List<Level> levels, PastParents parents) {
        this.service = service;
        this.levels = levels.stream()
                .collect(Collectors.toMap(level -> level.present().service().namespace(), level -> level));
        this.parents = parents;
    }

    public ServiceName service() {
        return service;
    }

    /** The earliest time whose facts are known. All times are those of the loops' wall clock. */
    public long knownSinceMs() {
        return levels.values().stream().mapToLong(Level::knownSinceMs).reduce(parents.knownSinceMs(), Math::max);
    }

    /** The number of present instances in all its namespaces. */
    public int size() {
        return levels.values().stream()
                .mapToInt(level -> level.present().instances().size())
                .sum();
    }

    /** The earliest known time, and that of each later change. */
    public NavigableSet<Long> times() {
        NavigableSet<Long> times = new TreeSet<>(parents.times(levels.keySet()));
        levels.values().forEach(level -> level.changes().forEach(change -> times.add(change.atMs())));
        times.add(knownSinceMs());
        return times.tailSet(knownSinceMs(), true);
    }

    /** The changes of the service in one of its namespaces at exactly this time, the oldest first. */
    public List<FactChange> changesAt(String namespace, long atMs) {
        return level(namespace).changes().stream()
                .filter(change -> change.atMs() == atMs)
                .toList();
    }

    /** The present facts of the service in its own namespace. */
    public List<InstanceFacts> present() {
        return level(service.namespace()).present().instances();
    }

    /**
     * When one of the {@link #present} instances entered a state that it still has. Returns 0 if the change is
     * not recorded, or if the instance was registered in that state: it may have had it before a restart.
     */
    public long enteredAtMs(InstanceFacts now, Predicate<InstanceFacts> state) {
        if (!state.test(now)) {
            return 0;
        }
        List<FactChange> changes = level(service.namespace()).changes();
        for (int i = changes.size() - 1; i >= 0; i--) {
            if (changes.get(i) instanceof FactChange.OfInstance one && one.key().equals(now.key())) {
                InstanceFacts before = one.before();
                if (before == null || !state.test(before)) {
                    return before == null ? 0 : one.atMs();
                }
            }
        }
        return 0;
    }

    /** The facts after all changes up to a known time. */
    public ServiceFacts at(long atMs) {
        return at(service.namespace(), atMs);
    }

    private ServiceFacts at(String namespace, long atMs) {
        Level level = level(namespace);
        ServiceFacts present = level.present();
        ServiceSettings settings = present.settings();
        Map<InstanceKey, InstanceFacts> instances = new HashMap<>();
        present.instances().forEach(each -> instances.put(each.key(), each));
        List<FactChange> changes = level.changes();
        for (int i = changes.size() - 1; i >= 0 && changes.get(i).atMs() > atMs; i--) {
            FactChange change = changes.get(i);
            if (change instanceof FactChange.OfInstance one) {
                instances.compute(one.key(), (key, later) -> one.before());
            } else if (change instanceof FactChange.OfSettings all) {
                settings = all.before();
            }
        }
        String parent = parents.parentAt(namespace, atMs);
        return new ServiceFacts(
                present.service(),
                settings,
                present.zones(),
                List.copyOf(instances.values()),
                parent == null ? null : at(parent, atMs));
    }

    private Level level(String namespace) {
        return Objects.requireNonNull(levels.get(namespace));
    }
}
