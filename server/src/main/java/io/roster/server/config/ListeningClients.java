// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.server.client.ClientHosts;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Who waits for which configuration, whatever protocol it uses. Thread: any; changes are reported by one at a time. */
public final class ListeningClients implements ConfigListener {

    /** Takes about 10 ms. Smaller groups would take turns with the requests of the clients that are notified already. */
    private static final int CLIENTS_AT_ONCE = 1_000;

    /** The most clients that are asked for a report at once; each report has up to 64 KiB. */
    private static final int MAX_REPORTS = 100;

    /** For each configuration its clients, with the MD5 of what they have. */
    private final ConcurrentMap<ConfigKey, Map<Waiter, String>> byKey = new ConcurrentHashMap<>();

    /** The clients that select configurations by a prefix. */
    private final Map<Waiter, Predicate<ConfigKey>> byPrefix = new ConcurrentHashMap<>();

    /** The clients without a loop that were notified since the last {@link #onReported}. */
    private final Set<Waiter> notified = ConcurrentHashMap.newKeySet();

    private volatile long reported;

    /** A client, or one of its requests. Called on any thread; must not block. */
    public interface Waiter extends ConfigListener {

        /** For metrics: {@code roster}, {@code nacos-grpc} or {@code http}. */
        String protocol();

        ClientHosts hosts();

        /** The version that the client has; null if operators no longer see the client. */
        @Nullable
        ListeningClient describe(ConfigKey key, String md5);

        /** The loop that calls {@link #onChange}. Without one it is called at once, and {@link #onReported} follows. */
        default @Nullable EventLoop notifiedOn() {
            return null;
        }

        /** The names and prefixes of a client that was added with a predicate. */
        default Collection<ConfigKey> selectors() {
            return List.of();
        }

        /** The configurations whose last sent version the client has rejected. */
        default List<ConfigKey> rejected() {
            return List.of();
        }

        /** The client's last report about each configuration, of whichever revision. */
        default Map<ConfigKey, Delivery> lastReports() {
            return Map.of();
        }

        /** Keys or grants for secrets have changed, so the client may be due another content of the same version. */
        default void onSecretsChanged() {}

        /** Whether a sealed value in this stored configuration would be denied to the client, and it would not ignore that. */
        default boolean lacksSecretsGrant(ConfigKey stored) {
            return false;
        }

        /** Whether the client is between two long polls. */
        default boolean isAbsent() {
            return false;
        }

        /** See {@link ListeningClients#reports}. */
        default CompletableFuture<Map<String, String>> report(@Nullable ConfigKey key) {
            return CompletableFuture.completedFuture(Map.of());
        }
    }

    /** Adds a client, or replaces the MD5 of the content that it has. */
    public void add(ConfigKey key, Waiter client, String md5) {
        byKey.compute(key, (same, present) -> {
            Map<Waiter, String> clients = present == null ? new ConcurrentHashMap<>(2) : present;
            clients.put(client, md5);
            return clients;
        });
    }

    /** Adds a client that does not name its configurations one by one. It is asked at each change. */
    public void add(Predicate<ConfigKey> selected, Waiter client) {
        byPrefix.put(client, selected);
    }

    /** The client no longer waits for these configurations, nor for any prefix. */
    public void remove(Collection<ConfigKey> keys, Waiter client) {
        byPrefix.remove(client);
        keys.forEach(key -> byKey.computeIfPresent(key, (same, present) -> {
            present.remove(client);
            return present.isEmpty() ? null : present;
        }));
    }

    private void forEach(ConfigKey key, BiConsumer<Waiter, String> visitor) {
        byKey.getOrDefault(key, Map.of()).forEach(visitor);
        byPrefix.forEach((client, selected) -> {
            if (selected.test(key)) {
                visitor.accept(client, "");
            }
        });
    }

    @Override
    public void onChange(ConfigKey key) {
        Map<EventLoop, List<Waiter>> byLoop = new HashMap<>();
        forEach(key, (client, md5) -> {
            EventLoop loop = client.notifiedOn();
            if (loop == null) {
                notified.add(client);
                client.onChange(key);
            } else {
                byLoop.computeIfAbsent(loop, same -> new ArrayList<>()).add(client);
            }
        });
        // If each client had a task of its own, the first ones would read the content before the last ones are
        // notified.
        byLoop.forEach((loop, clients) -> loop.execute(() ->
                loop.forEachInSlices(clients.iterator(), CLIENTS_AT_ONCE, client -> client.onChange(key), () -> {})));
    }

    @Override
    public void onReported(long revision) {
        reported = revision;
        notified.forEach(client -> client.onReported(revision));
        notified.clear();
    }

    /** Notifies all clients; see {@link Waiter#onSecretsChanged}. Not for an event loop. */
    public void onSecretsChanged() {
        all().distinct().forEach(Waiter::onSecretsChanged);
    }

    /** All changes until this revision have been reported; 0 before the first one. */
    public long reported() {
        return reported;
    }

    /** Each client once for each of its configurations. */
    private Stream<Waiter> all() {
        return Stream.concat(
                        byKey.values().stream().flatMap(clients -> clients.keySet().stream()),
                        byPrefix.keySet().stream())
                .filter(client -> !client.isAbsent());
    }

    /** Each configuration once for each client that has rejected it. Not for an event loop. */
    public List<ConfigKey> rejections() {
        return all().distinct().flatMap(client -> client.rejected().stream()).toList();
    }

    /** The configurations for which a client's last report asks for a restart. Not for an event loop. */
    public Stream<ConfigKey> awaitingRestart() {
        return all().distinct()
                .flatMap(client -> client.lastReports().entrySet().stream())
                .filter(each -> each.getValue().state() == Delivery.State.NEEDS_RESTART)
                .map(Map.Entry::getKey);
    }

    /** Visits the connected listeners of a configuration, each with its last report if it has sent one. */
    public void forEachWithReport(ConfigKey key, BiConsumer<ListeningClient, Optional<Delivery>> visitor) {
        forEach(key, (client, md5) -> {
            ListeningClient listener = client.describe(key, md5);
            if (listener != null && !listener.isAbsent()) {
                visitor.accept(
                        listener, Optional.ofNullable(client.lastReports().get(key)));
            }
        });
    }

    /** How many configurations all clients together listen to, by protocol. */
    public Map<String, Long> counts() {
        Map<String, Long> counts = new HashMap<>(Map.of("roster", 0L, "nacos-grpc", 0L, "http", 0L));
        all().forEach(client -> counts.merge(client.protocol(), 1L, Long::sum));
        return counts;
    }

    /** The clients that listen to a configuration. An absent one is left out if an equal one is present. */
    public List<ListeningClient> of(ConfigKey key) {
        return of(key, any -> true);
    }

    /** Those of them for which {@link Waiter#lacksSecretsGrant} holds. The stored configuration may be an ancestor. */
    public List<ListeningClient> withoutSecretsGrant(ConfigKey key, ConfigKey stored) {
        return of(key, client -> client.lacksSecretsGrant(stored));
    }

    private List<ListeningClient> of(ConfigKey key, Predicate<Waiter> isIncluded) {
        List<ListeningClient> all = new ArrayList<>();
        forEach(key, (client, md5) -> {
            if (isIncluded.test(client)) {
                Optional.ofNullable(client.describe(key, md5)).ifPresent(all::add);
            }
        });
        return all.stream().filter(ListeningClient.notReplacedIn(all.stream())).toList();
    }

    /**
     * What the clients at an address report about themselves, by ids that they have chosen. Clients that do not answer in time are
     * left out.
     *
     * @param address without the port
     * @param key a configuration that the reports should contain as the clients have it; null for none
     */
    public CompletableFuture<Map<String, String>> reports(String address, @Nullable ConfigKey key) {
        Stream<Waiter> asked = all().filter(
                        client -> client.notifiedOn() != null && client.hosts().contains(address))
                .distinct()
                .limit(MAX_REPORTS);
        return Futures.all(asked.map(client -> client.report(key)).toList()).thenApply(answers -> {
            Map<String, String> reports = new HashMap<>();
            answers.forEach(reports::putAll);
            return reports;
        });
    }

    /** The clients that listen in a namespace, each with one data id or prefix. Not for an event loop. */
    public Map<ConfigClient, String> in(String namespace) {
        Map<Waiter, ConfigKey> waiters = new HashMap<>();
        byKey.forEach((key, clients) -> {
            if (key.namespace().equals(namespace)) {
                clients.keySet().forEach(client -> waiters.putIfAbsent(client, key));
            }
        });
        for (Waiter client : byPrefix.keySet()) {
            client.selectors().stream()
                    .filter(key -> key.namespace().equals(namespace))
                    .findFirst()
                    .ifPresent(key -> waiters.put(client, key));
        }
        Map<ConfigClient, String> found = new HashMap<>();
        waiters.forEach((waiter, key) -> {
            ListeningClient listening = waiter.describe(key, "");
            if (listening != null) {
                found.put(listening.client(), key.dataId() + (byPrefix.containsKey(waiter) ? "*" : ""));
            }
        });
        return found;
    }

    /** The namespaces in which each connection listens, by its trusted {@code ip:port}. Not for an event loop. */
    public SetMultimap<String, String> namespacesByConnection() {
        Map<Waiter, Map<String, ConfigKey>> samples = new HashMap<>();
        BiConsumer<Waiter, ConfigKey> add = (waiter, key) ->
                samples.computeIfAbsent(waiter, first -> new HashMap<>()).put(key.namespace(), key);
        byKey.forEach((key, waiters) -> waiters.keySet().forEach(waiter -> add.accept(waiter, key)));
        byPrefix.keySet().forEach(waiter -> waiter.selectors().forEach(key -> add.accept(waiter, key)));
        SetMultimap<String, String> found = HashMultimap.create();
        samples.forEach((waiter, keys) -> keys.forEach((namespace, key) -> {
            ListeningClient listening = waiter.describe(key, "");
            if (listening != null) {
                found.put(listening.hosts().trusted() + ':' + listening.port(), namespace);
            }
        }));
        return found;
    }

    /** What the clients at an address have of each configuration to which they listen by its name. */
    public Map<ConfigKey, ListeningClient> at(String address) {
        Map<ConfigKey, ListeningClient> found = new HashMap<>();
        for (ConfigKey key : byKey.keySet()) {
            of(key).stream()
                    .filter(client -> client.hosts().contains(address))
                    .forEach(client -> found.put(key, client));
        }
        return found;
    }
}
