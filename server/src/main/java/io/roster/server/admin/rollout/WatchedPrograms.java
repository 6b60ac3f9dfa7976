// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.ClientInfo;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.ListeningClient;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.text.Text;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The programs that listen to one configuration, and whether those that have got a rollout are still well. A program is an
 * application on a host. All listeners are watched from the start: one that ends as soon as it gets the content must be known
 * before. Used by one thread at a time, which may wait.
 */
final class WatchedPrograms {

    /** Clients that only connect to another server listen again within this time. */
    private static final long RETURN_MS = 10_000;

    /** The search for their instances goes through the whole registry: every 5 s, and less often in a large one. */
    private static final long SEARCH_MS = 5_000;

    private static final int SEARCHED_PER_MS = 20;

    private final Registry registry;
    private final ConfigKey key;
    private final Map<Name, Program> programs = new TreeMap<>(Comparator.comparing(Name::toString));
    private long nextSearchMs = Long.MIN_VALUE;

    private record Name(ClientHosts host, String app) {

        @Override
        public String toString() {
            return app.isEmpty() ? host.toString() : app + " on " + host;
        }
    }

    private record Place(ServiceName service, InstanceKey instance) {}

    private static final class Program {

        /** Its instances that were healthy before it got the content, or since. */
        private final Set<Place> instances = new HashSet<>();

        private long seenMs;
        private boolean isListening;

        /** The gray version that it should have, as far as it is known. */
        private String gray = "";

        /** Whether it has the content of the rollout. */
        private boolean isReached;

        /** Whether it was offered that content. */
        private boolean isExposed;

        /** What has happened to it since; empty if it is well. */
        private String failure = "";
    }

    WatchedPrograms(Registry registry, ConfigKey key) {
        this.registry = registry;
        this.key = key;
    }

    /**
     * Looks at all programs again.
     *
     * @param gray the gray version of the rollout; null before its first step
     */
    void update(List<ListeningClient> listeners, @Nullable GrayVersion gray) {
        long nowMs = registry.nowMs();
        programs.values().forEach(each -> {
            each.isListening = false;
            each.isReached = false;
        });
        for (ListeningClient listener : listeners) {
            Name name = new Name(listener.hosts(), ClientInfo.isAppName(listener.app()) ? listener.app() : "");
            Program program = programs.computeIfAbsent(name, first -> new Program());
            program.isListening = true;
            program.seenMs = nowMs;
            program.gray = listener.gray();
            program.isReached |=
                    gray != null && listener.isCurrent() && listener.gray().equals(gray.name());
        }
        programs.forEach((name, program) -> {
            program.isExposed |= gray != null
                    && (program.gray.equals(gray.name())
                            || (program.gray.isEmpty() && gray.rule().matches(key, name.host(), Map.of())));
            check(program, nowMs);
        });
        programs.values().removeIf(each -> !each.isListening && !each.isExposed);
        if (nowMs >= nextSearchMs && !programs.isEmpty()) {
            nextSearchMs = nowMs + Math.max(SEARCH_MS, registry.stats().claims() / SEARCHED_PER_MS);
            findInstances();
        }
    }

    private void check(Program program, long nowMs) {
        for (Place place : List.copyOf(program.instances)) {
            String problem = problem(place);
            if (!problem.isEmpty()) {
                program.instances.remove(place);
                if (program.isExposed && program.failure.isEmpty()) {
                    program.failure = "its instance "
                            + Text.address(
                                    place.instance().ip(), place.instance().port()) + " of "
                            + place.service().name() + problem;
                }
            }
        }
        if (program.isExposed && program.failure.isEmpty() && nowMs - program.seenMs >= RETURN_MS) {
            program.failure = "it has stopped listening";
        }
    }

    private String problem(Place place) {
        Instance listed = registry.snapshot(place.service()).find(place.instance());
        if (listed != null) {
            return listed.isHealthy() ? "" : " is unhealthy";
        }
        // An operator may have drained it.
        return registry
                        .claimsAt(
                                place.service(),
                                place.instance().ip(),
                                place.instance().port())
                        .join()
                        .stream()
                        .anyMatch(claim -> claim.registration().instance().isEnabled())
                ? ""
                : " has ended";
    }

    /** An instance belongs to the programs on its host, unless the names of their applications differ. */
    private void findInstances() {
        record Found(List<Name> names, String app, Place place) {}
        Map<ClientHosts, List<Name>> byClient = programs.keySet().stream().collect(Collectors.groupingBy(Name::host));
        ListMultimap<String, Name> byIp = ArrayListMultimap.create();
        for (Name name : programs.keySet()) {
            byIp.put(name.host().trusted(), name);
            byIp.put(name.host().reported(), name);
        }
        List<Found> all = ScannedService.<Found>scan(
                        registry,
                        (service, found) -> service.claims().forEach(claim -> {
                            Instance listed = service.listed(claim);
                            ClientInfo client = claim.client().info();
                            String ip = claim.instance().key().ip();
                            List<Name> ofClient = byClient.getOrDefault(client.hosts(), List.of());
                            // Containers on several hosts may have the same address.
                            boolean isOwn = ip.equals(client.reportedHost()) && !ofClient.isEmpty();
                            List<Name> names = isOwn || !byIp.containsKey(ip) ? ofClient : byIp.get(ip);
                            if (listed != null && listed.isHealthy() && !names.isEmpty()) {
                                found.accept(new Found(names, client.app(), new Place(service.name(), listed.key())));
                            }
                        }))
                .join();
        for (Found each : all) {
            for (Name name : each.names()) {
                if (name.app().isEmpty()
                        || !ClientInfo.isAppName(each.app())
                        || name.app().equals(each.app())) {
                    Objects.requireNonNull(programs.get(name)).instances.add(each.place());
                }
            }
        }
    }

    /** The hosts of the programs that listen, and that no other gray version has. */
    List<ClientHosts> hosts(String gray) {
        return programs.entrySet().stream()
                .filter(each -> each.getValue().isListening
                        && (each.getValue().gray.isEmpty()
                                || each.getValue().gray.equals(gray)))
                .map(each -> each.getKey().host())
                .toList();
    }

    int listening() {
        return count(each -> each.isListening);
    }

    int reached() {
        return count(each -> each.isReached);
    }

    int exposed() {
        return count(each -> each.isExposed);
    }

    /** How many exposed programs do not listen at the moment, and may still return. */
    int missing() {
        return count(each -> !each.isListening && each.failure.isEmpty());
    }

    private int count(Predicate<Program> condition) {
        return (int) programs.values().stream().filter(condition).count();
    }

    /** What has happened to each program that has failed. */
    List<String> failures() {
        return programs.entrySet().stream()
                .filter(each -> !each.getValue().failure.isEmpty())
                .map(each -> each.getKey() + ": " + each.getValue().failure)
                .toList();
    }
}
