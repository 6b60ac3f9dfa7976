// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.reference.Wait;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Providers of each kind that end in their pods, and the times until no subscriber would call them. Each kind and fate
 * has a service of three instances, so that one death is no outage. Used by one thread, and by those of the subscribers.
 */
final class DyingProviders implements Closeable {

    /** It applies to all times of the table in failures.md. */
    private static final Duration TOLERANCE = Duration.ofSeconds(5);

    /** A member learns which ports are open 1 to 3 s after a client has registered. */
    private static final Duration FIRST_PROBE = Duration.ofSeconds(4);

    /** When the addresses of a service's first and second victim get their new owner. */
    private static final List<Duration> TAKEOVERS = List.of(Duration.ofSeconds(3), Duration.ofSeconds(9));

    private static final int SERVICE_SIZE = 3;
    private static final List<ClientKind> KINDS = List.of(ClientKind.SDK, ClientKind.NACOS_2, ClientKind.NACOS_1);

    /** No address is used in two events. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    /** What happens to a provider. */
    enum Fate {
        VANISHES(1),
        FREEZES(1),
        TAKEN(1),
        /** Another service gets the addresses of most instances of its service. */
        MOST_TAKEN(2);

        private final int victims;

        Fate(int victims) {
            this.victims = victims;
        }
    }

    /** The longest times that a fate may take, in seconds and without the tolerance. */
    record Limit(Fate fate, int sdk, int nacos, int lease) {

        Limit(Fate fate, int seconds) {
            this(fate, seconds, seconds, seconds);
        }

        Duration of(ClientKind kind) {
            int ofNacos = kind == ClientKind.NACOS_2 ? nacos : lease;
            int seconds = kind == ClientKind.SDK ? sdk : ofNacos;
            return Duration.ofSeconds(seconds).plus(TOLERANCE);
        }
    }

    /** One provider that is going to die. */
    static final class Victim {
        private final PodProvider provider;
        private final ClientKind kind;
        private final Limit limit;

        /** Its place among the victims of its service. */
        private final int index;

        /** For each subscriber that has listed it, since when it no longer does. */
        private final Map<RosterClient, Optional<Instant>> dropped = new ConcurrentHashMap<>();

        private volatile @Nullable Instant diedAt;

        private Victim(PodProvider provider, ClientKind kind, Limit limit, int index) {
            this.provider = provider;
            this.kind = kind;
            this.limit = limit;
            this.index = index;
        }

        private boolean isTaken() {
            return limit.fate == Fate.TAKEN || limit.fate == Fate.MOST_TAKEN;
        }
    }

    private final SecuredFleet fleet;
    private final SecuredClients clients;
    private final Path folder;
    private final Closer closer = Closer.create();
    private final List<RosterClient> subscribers = new ArrayList<>();
    private @Nullable PodProvider successor;

    /** @param observers the members that stay in the majority */
    DyingProviders(SecuredFleet fleet, SecuredClients clients, List<Integer> observers, Path folder)
            throws IOException {
        this.fleet = fleet;
        this.clients = clients;
        this.folder = folder;
        for (int member : observers) {
            fleet.firewall.steerTo(fleet.cluster.ip(member));
            RosterClient subscriber = clients.sdkWithToken(fleet.proxy).build();
            closer.register(subscriber);
            subscribers.add(subscriber);
            fleet.expect("a subscriber at " + member, () -> subscriber.selectInstances(ServiceName.of("none"), true));
            fleet.firewall.endSteering();
        }
    }

    /** Starts a provider of each kind for each limit, at one member. Returns when their ports have been probed. */
    List<Victim> start(int member, Limit... limits) throws Exception {
        List<Victim> victims = new ArrayList<>();
        for (Limit limit : limits) {
            String prefix = limit.fate.name().toLowerCase(Locale.ROOT) + '-' + NUMBERS.incrementAndGet() + '-';
            for (int index = 0; index < limit.fate.victims; index++) {
                List<PodProvider> started = startAt(member, kind -> prefix + kind);
                for (int i = 0; i < KINDS.size(); i++) {
                    victims.add(new Victim(started.get(i), KINDS.get(i), limit, index));
                }
            }
        }
        if (successor == null && victims.stream().anyMatch(Victim::isTaken)) {
            PodProvider next = newProvider(ClientKind.SDK, "successor");
            fleet.expect("the start of the successor", next::register);
            successor = next;
        }
        victims.forEach(this::watch);
        TimeUnit.MILLISECONDS.sleep(FIRST_PROBE.toMillis());
        return victims;
    }

    /** Starts a provider of each kind. Returns when they have registered at a member. */
    List<PodProvider> startAt(int member, Function<ClientKind, String> service) throws IOException {
        fleet.firewall.steerTo(fleet.cluster.ip(member));
        try {
            List<PodProvider> started = new ArrayList<>();
            for (ClientKind kind : KINDS) {
                started.add(newProvider(kind, service.apply(kind)));
            }
            started.forEach(each -> fleet.expect("the registration of " + each.ip, each::register));
            return started;
        } finally {
            fleet.firewall.endSteering();
        }
    }

    /** Lets the victims meet their fates. Returns when the addresses have their new owner. */
    void strike(List<Victim> victims) throws Exception {
        Instant start = Instant.now();
        for (Victim victim : victims) {
            assertThat(victim.dropped.values()).as(victim.provider.service).allMatch(Optional::isEmpty);
            if (victim.limit.fate == Fate.FREEZES) {
                victim.provider.freeze();
            } else {
                victim.provider.vanish();
            }
            // Until now, it may have sent heartbeats.
            victim.diedAt = Instant.now();
        }
        for (int index = 0; index < TAKEOVERS.size(); index++) {
            for (Victim victim : victims) {
                if (victim.isTaken() && victim.index == index) {
                    sleepUntil(start.plus(TAKEOVERS.get(index)));
                    Objects.requireNonNull(successor).take(victim.provider.ip);
                }
            }
        }
    }

    /** Waits until all subscribers have dropped the victims, or their time is over, and prints the times. */
    void expectGone(String situation, List<Victim> victims) throws InterruptedException {
        for (Victim victim : victims) {
            Instant diedAt = Objects.requireNonNull(victim.diedAt);
            Duration limit = victim.limit.of(victim.kind);
            while (victim.dropped.containsValue(Optional.empty())
                    && Instant.now().isBefore(diedAt.plus(limit))) {
                TimeUnit.MILLISECONDS.sleep(Call.PAUSE_MS);
            }
        }
        for (Victim victim : victims) {
            Instant last = victim.dropped.values().stream()
                    .map(each -> each.orElseGet(Instant::now))
                    .max(Instant::compareTo)
                    .orElseThrow();
            fleet.expectWithin(
                    situation + ", " + victim.limit.fate + ", " + victim.kind,
                    Duration.between(Objects.requireNonNull(victim.diedAt), last),
                    victim.limit.of(victim.kind));
        }
    }

    @Override
    public void close() throws IOException {
        closer.close();
    }

    private PodProvider newProvider(ClientKind kind, String service) throws IOException {
        String ip = nextIp(Firewall.PODS);
        return closer.register(
                new PodProvider(service, ip, pod -> clients.startInPod(pod, ip, kind, service, fleet.proxy), folder));
    }

    /** Adds the living instances of a victim's service, and returns when all subscribers list the victim. */
    private void watch(Victim victim) {
        String service = victim.provider.service;
        if (victim.index == 0) {
            for (int i = victim.limit.fate.victims; i < SERVICE_SIZE; i++) {
                subscribers.get(0).registerInstance(service, nextIp(Firewall.LOCAL_PROVIDERS), PodProgram.PORT);
            }
        }
        for (RosterClient subscriber : subscribers) {
            subscriber.subscribe(service, event -> onList(victim, subscriber, event.instances()));
        }
        Wait.until("the first lists of " + service, () -> victim.dropped.size() == subscribers.size());
    }

    private static void onList(Victim victim, RosterClient subscriber, List<Instance> instances) {
        if (instances.stream().anyMatch(each -> each.healthy() && each.ip().equals(victim.provider.ip))) {
            victim.dropped.put(subscriber, Optional.empty());
        } else {
            victim.dropped.replace(subscriber, Optional.empty(), Optional.of(Instant.now()));
        }
    }

    /** The block is far from those of the fleet's own providers. */
    private static String nextIp(String network) {
        int number = NUMBERS.incrementAndGet();
        return network + (200 + number / 250) + '.' + (number % 250 + 1);
    }

    private static void sleepUntil(Instant moment) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), moment).toMillis());
    }
}
