// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.roster.proto.cluster.v1.MovableClient;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.RemainingClient;
import io.roster.server.admin.api.Sentences;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.local.Blocking;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.plan.ClientSelection;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ClientReader.Place;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.migration.sync.Synchronizer;
import io.roster.server.migration.sync.WantedReplicas;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the clients of the migrated namespaces in each registry. Thread: any that may wait. */
public final class SelectedClients {

    /** A count takes no longer. The next one continues with the clients that it has not reached. */
    private static final long COUNT_MS = 8_000;

    /** The longest pause before a client that uses nothing is read again. */
    private static final long IDLE_MS = 30_000;

    private final Supplier<MigrationRunner> runner;
    private final Registry registry;

    /** By the ID of a client that the source still lists. Reading takes two requests, and a client keeps its namespace. */
    private final Map<String, Used> known = new ConcurrentHashMap<>();

    private record Used(Set<String> namespaces, long sinceMs, long untilMs) {}

    /**
     * A client of either registry.
     *
     * @param obstacle why it cannot be redirected; empty if it can
     * @param places its registrations, only if it is a client of Roster
     */
    record Selected(Remote client, String address, Sentence obstacle, List<Place> places) {
        RemainingClient encode() {
            RemainingClient.Builder shown = RemainingClient.newBuilder()
                    .setId(Text.shown(client.id()))
                    .setAddress(Text.shown(address))
                    .setVersion(Text.shown(client.version()));
            Sentences.set(obstacle, shown::setReason, shown::setCodedReason);
            return shown.build();
        }
    }

    public SelectedClients(Supplier<MigrationRunner> runner, Registry registry) {
        this.runner = runner;
        this.registry = registry;
    }

    /** Those of all members. */
    List<Selected> here() {
        ClientSelection selection = selection();
        List<Selected> all = new ArrayList<>();
        for (MovableClient each : CutOverRun.clientsHere(runner.get().shared())) {
            List<Place> places = CutOverRun.places(each);
            Set<String> used = new TreeSet<>(each.getNamespacesList());
            if (selection.includes(used)) {
                all.add(new Selected(
                        new Remote(each.getId(), "", null, each.getVersion(), each.getCanBeSent()),
                        each.getAddress(),
                        selection.obstacle(each.getCanBeSent(), used),
                        places));
            }
        }
        return all;
    }

    /** Null if the source cannot list its clients; UNAVAILABLE if reading them takes too long. */
    @Nullable
    List<Selected> there(Source source) throws IOException {
        long startMs = registry.nowMs();
        return there(source, () -> {
            if (registry.nowMs() - startMs > COUNT_MS) {
                throw RegistryException.unavailable(MigrationText.CLIENTS_BEING_READ.of());
            }
        });
    }

    /** @param beforeRequest runs before each client is read, and may throw */
    @Nullable
    List<Selected> there(Source source, Runnable beforeRequest) throws IOException {
        ClientReader reader = source.reader().clients();
        List<Remote> listed = reader.all();
        if (listed == null) {
            return null;
        }
        known.keySet().retainAll(listed.stream().map(Remote::id).collect(Collectors.toSet()));
        ClientSelection selection = selection();
        Set<String> providers = addresses(isReplica()).collect(Collectors.toCollection(HashSet::new));
        Set<String> own =
                addresses(each -> !MigrationMarks.isCopy(each)).collect(Collectors.toCollection(HashSet::new));
        Supplier<Set<String>> disabled = Suppliers.memoize(this::disabledAddresses);
        // The source lists a bridge like an HTTP client, but its real client is already counted as a connection.
        Set<String> bridged = listed.stream().anyMatch(each -> each.address() == null) ? bridgedAddresses() : Set.of();
        own.addAll(bridged);
        providers.removeAll(bridged);
        List<Selected> all = new ArrayList<>();
        for (Remote client : listed) {
            boolean sendsHeartbeats = client.address() != null;
            boolean isCertain = sendsHeartbeats ? providers.contains(client.address()) : selection.isAll();
            if (!isCertain && own.contains(client.address())) {
                // The source takes the address of each replica for a client.
                continue;
            }
            Set<String> used = isCertain ? null : namespaces(reader, client, beforeRequest);
            // Nacos lists an address for about 30 s after its last instance was removed.
            boolean hasLeft = sendsHeartbeats && used != null && used.isEmpty();
            if (!hasLeft
                    && selection.includes(used)
                    && (isCertain || !sendsHeartbeats || !disabled.get().contains(client.address()))) {
                UnservedFeature unserved = client.unserved();
                Sentence obstacle = unserved == null
                        ? selection.obstacle(client.canBeSent(), used)
                        : MigrationText.CLIENT_UNSERVED.of(unserved.text());
                all.add(new Selected(client, reader.address(client), obstacle, List.of()));
            }
        }
        return all;
    }

    /** Whether Roster lists an instance that is registered only in the source. Needs no connection to it. */
    boolean hasProvidersThere() {
        return addresses(isReplica()).findAny().isPresent();
    }

    /** The instances that are registered only in the source, with the disabled ones. */
    List<Place> providersThere() {
        Predicate<Instance> isReplica = isReplica();
        return allClaims()
                .flatMap(List::stream)
                .filter(ClaimView::isNewest)
                .map(ClaimView::registration)
                .filter(each -> isReplica.test(each.instance()))
                .map(each -> new Place(each.service(), each.instance().key()))
                .toList();
    }

    /** The next search reads the clients again that have used nothing so far. */
    void forgetIdle() {
        known.values().removeIf(each -> each.namespaces().isEmpty());
    }

    void forget() {
        known.clear();
    }

    private ClientSelection selection() {
        return ClientSelection.of(runner.get().shared().plan());
    }

    /**
     * The addresses with a current or recent bridge. Those of {@code --expect} during a rollback are left out, because
     * real HTTP clients then replace their replicas.
     */
    private Set<String> bridgedAddresses() {
        SharedPlan shared = runner.get().shared();
        MovePlan plan = shared.plan();
        return Maps.filterValues(
                        plan.getBridgesMap(),
                        untilMs -> shared.times().elapsedMs(untilMs) < WantedReplicas.RETURN_MS
                                && !(CutOver.isRollback(plan.getSending()) && untilMs == plan.getExpectedUntilMs()))
                .keySet();
    }

    private Predicate<Instance> isReplica() {
        Synchronizer running = runner.get().synchronizer();
        return each -> running != null && MigrationMarks.isFrom(each, running.origin());
    }

    private Stream<String> addresses(Predicate<Instance> isWanted) {
        return Streams.stream(registry.names(null, null, null))
                .flatMap(service -> registry.snapshot(service).all().instances().stream())
                .filter(isWanted)
                .map(each -> Text.address(each.key().ip(), each.key().port()));
    }

    /** One list for each service. Waits for the shards. */
    private Stream<List<ClaimView>> allClaims() {
        return Blocking.await(Futures.all(Streams.stream(registry.names(null, null, null))
                        .map(registry::claims)
                        .toList()))
                .stream();
    }

    /** Roster's disabled instances have replicas too, but no list shows them. */
    private Set<String> disabledAddresses() {
        return allClaims()
                .flatMap(claims -> LocalServices.originals(claims).values().stream())
                .filter(each -> !each.isEnabled())
                .map(each -> Text.address(each.key().ip(), each.key().port()))
                .collect(Collectors.toSet());
    }

    private @Nullable Set<String> namespaces(ClientReader reader, Remote client, Runnable beforeRequest)
            throws IOException {
        Used last = known.get(client.id());
        if (last != null && registry.nowMs() < last.untilMs()) {
            return last.namespaces();
        }
        beforeRequest.run();
        Set<String> used = reader.namespaces(client);
        long nowMs = registry.nowMs();
        if (used != null && used.isEmpty()) {
            // A client that has just reconnected repeats its subscriptions within seconds, so the pause grows slowly.
            long sinceMs = last == null ? nowMs : last.sinceMs();
            known.put(client.id(), new Used(used, sinceMs, nowMs + Math.min(IDLE_MS, nowMs - sinceMs)));
        } else if (used != null && (client.address() == null || !selection().includes(used))) {
            known.put(client.id(), new Used(used, nowMs, Long.MAX_VALUE));
        }
        return used;
    }
}
