// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.SearchWord;
import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A search through all services. Each shard goes through its own, with the {@link RegistryIndex}. Immutable.
 *
 * @param scope the services to look at
 * @param operated those of which the caller may see disabled instances and applications
 * @param words each must be in the name, or match the same instance
 * @param hasProblem whether only instances with a problem match
 * @param after the last service of the page before, or null
 */
public record ServiceSearch(
        Predicate<ServiceName> scope,
        Predicate<ServiceName> operated,
        List<SearchWord> words,
        boolean hasProblem,
        @Nullable ServiceName after,
        int size) {

    private static final int MAX_INSTANCES = 20;
    private static final String DISABLED = "disabled";

    /** Some of the services found; {@code total} counts all. */
    public record Page(List<Found> services, int total, boolean hasMore) {}

    /** A service with the first of its instances that match; none if the name alone does. */
    public record Found(ServiceName service, List<Match> instances, int matching, int disabled) {}

    /** An instance; its problem is empty if it has none. */
    public record Match(InstanceKey key, String app, String problem) {}

    public CompletableFuture<Page> in(Registry registry) {
        return RegistryShard.<Page>copyAll(registry.shards(), (shard, done) -> search(registry.index(), shard, done))
                .thenApply(parts -> {
                    List<Found> all = parts.stream()
                            .flatMap(part -> part.services().stream())
                            .sorted(Comparator.comparing(Found::service))
                            .toList();
                    return new Page(
                            all.subList(0, Math.min(size, all.size())),
                            parts.stream().mapToInt(Page::total).sum(),
                            all.size() > size);
                });
    }

    /** Finds one service more than the page has, to show whether another page follows. */
    private void search(RegistryIndex index, RegistryShard shard, Consumer<List<Page>> done) {
        record Key(List<String> words, boolean hasProblem) {}
        TreeMap<ServiceName, Found> first = new TreeMap<>();
        int[] total = {0};
        // The index serves all users, so it keeps what an operator would find.
        index.of(shard)
                .matching(
                        new Key(words.stream().map(SearchWord::toString).toList(), hasProblem),
                        service -> service.exists() && find(service.state(), /* isOperator= */ true) != null,
                        service -> {
                            ServiceName name = service.name();
                            Found found = scope.test(name) ? find(service.state(), operated.test(name)) : null;
                            total[0] += found == null ? 0 : 1;
                            if (found != null
                                    && (after == null || name.compareTo(after) > 0)
                                    && (first.size() <= size || name.compareTo(first.lastKey()) < 0)) {
                                first.put(name, found);
                                if (first.size() > size + 1) {
                                    first.pollLastEntry();
                                }
                            }
                        },
                        () -> done.accept(List.of(new Page(List.copyOf(first.values()), total[0], false))));
    }

    private @Nullable Found find(ServiceState service, boolean isOperator) {
        List<SearchWord> open = new ArrayList<>(words);
        open.removeIf(word -> word.isIn(service.name().name()));
        if (open.isEmpty() && !hasProblem) {
            return new Found(service.name(), List.of(), 0, 0);
        }

        List<Match> matches = new ArrayList<>(0);
        service.forEachClaim(claim -> {
            Instance shown =
                    service.isNewest(claim) ? service.visible(claim.instance().key()) : null;
            String app = isOperator ? claim.client().info().app() : "";
            if (service.isNewest(claim)
                    && (shown != null || isOperator)
                    && (matchesAll(open, shown == null ? overridden(service, claim) : shown, app)
                            || (!claim.otherKeys().isEmpty() && matchesAll(open, claim.sent(), app)))) {
                String problem = problem(claim, shown);
                if (!hasProblem || !problem.isEmpty()) {
                    matches.add(new Match(claim.instance().key(), app, problem));
                }
            }
        });
        return matches.isEmpty()
                ? null
                : new Found(
                        service.name(),
                        matches.stream()
                                .sorted(Comparator.comparing(Match::key))
                                .limit(MAX_INSTANCES)
                                .toList(),
                        matches.size(),
                        (int) matches.stream()
                                .filter(each -> each.problem().equals(DISABLED))
                                .count());
    }

    private static Instance overridden(ServiceState service, Registration claim) {
        InstanceOverride override = service.controls().overrideOf(claim);
        return override == null ? claim.instance() : override.applyTo(claim.instance());
    }

    private static boolean matchesAll(List<SearchWord> words, Instance instance, String app) {
        for (SearchWord word : words) {
            if (!word.matches(instance, app)) {
                return false;
            }
        }
        return true;
    }

    private static String problem(Registration claim, @Nullable Instance shown) {
        if (shown == null) {
            return DISABLED;
        }
        return !shown.isHealthy()
                ? "unhealthy"
                : claim.isHeld() || claim.client().isClosed() ? "lost" : "";
    }
}
