// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ClaimView;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A service with instances of streams and of heartbeats, and its subscribers. Self-preservation has its default limits.
 */
final class SelfPreservationScenario {

    static final int SIZE = 24;

    private static final String SERVICE = "s";
    private static final int MIN = 10;
    private static final long UNHEALTHY_MS = 15_000;

    private final TestRegistry node = TestRegistry.withLoops(2);
    private final InvariantChecker invariants = new InvariantChecker(node, List.of(SERVICE));
    private final Subscribers subscribers = new Subscribers(node);
    private final HeartbeatClient beater = node.beater("b");

    /** Instances whose streams are open. */
    private final Map<Integer, StreamClient> streams = new TreeMap<>();

    /** The time of the last heartbeat of each instance with heartbeats. */
    private final Map<Integer, Long> beats = new TreeMap<>();

    SelfPreservationScenario() {
        node.loops().afterEachStep(invariants::check);
        subscribers.subscribe(0, SERVICE, View.ALL);
        subscribers.subscribe(1, SERVICE, View.ALL);
        subscribers.subscribe(2, SERVICE, View.of(List.of(), true));
        node.settle();
    }

    /** Opens streams with registrations. They replace the earlier streams of the same instances. */
    void connect(int count, long seed) {
        for (int i : some(all(), count, seed)) {
            StreamClient provider = node.provider("p" + i);
            provider.registers(SERVICE, address(i));
            StreamClient former = streams.put(i, provider);
            if (former != null) {
                former.disconnects();
            }
        }
        node.settle();
    }

    /** Breaks several streams at once. */
    void disconnect(int count, long seed) {
        long present = healthy() - node.registry().stats().heldRemovals();
        boolean counts = node.operator().heldRemovals().stream().noneMatch(each -> each.expected() < MIN);
        boolean isFirstLoss = counts && node.operator().heldRemovals().isEmpty() && beats.isEmpty();
        for (int i : some(List.copyOf(streams.keySet()), count, seed)) {
            removeStream(i).disconnects();
        }
        node.settle();
        if (present >= MIN && counts && !hasRemovedHeld) {
            assertThat(healthy()).as("healthy instances of %s", present).isGreaterThanOrEqualTo(present / 2);
            if (isFirstLoss && streams.isEmpty() && seed % 2 == 0) {
                node.advance(45_000);
                assertThat(healthy())
                        .as("held instances of %s after three quarters of the window", present)
                        .isPositive();
            }
        }
    }

    /** Whether an operator has removed held instances. */
    private boolean hasRemovedHeld;

    void close(int count, long seed) {
        for (int i : some(List.copyOf(streams.keySet()), count, seed)) {
            removeStream(i).leaves();
        }
        node.settle();
    }

    void registerWithHeartbeats(int count, long seed) {
        for (int i : some(all(), count, seed)) {
            beater.registers(SERVICE, address(i));
            beats.put(i, node.loops().nowMs());
        }
        node.settle();
    }

    /** Sends heartbeats. Instances that are not registered any more are dropped. */
    void sendHeartbeats(int count, long seed) {
        for (int i : some(List.copyOf(beats.keySet()), count, seed)) {
            var answer = beater.beats(SERVICE, address(i));
            node.settle();
            if (answer.isOk()) {
                beats.put(i, node.loops().nowMs());
            } else {
                beats.remove(i);
            }
        }
    }

    void advance(long ms) {
        node.advance(ms);
    }

    void resolve(boolean keep) {
        hasRemovedHeld |= !keep;
        node.operator().resolves(SERVICE, keep ? HeldRemovalsDecision.KEEP : HeldRemovalsDecision.REMOVE);
        node.settle();
    }

    void check() {
        List<ClaimView> held = node.operator().claims(SERVICE).stream()
                .filter(ClaimView::isHeld)
                .toList();
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(held.size());
        assertThat(node.snapshot(SERVICE).isSelfPreserving()).isEqualTo(!held.isEmpty());
        assertThat(held).as("held claims are the newest ones").allMatch(ClaimView::isNewest);
        Set<String> listed = new HashSet<>();
        instances().forEach(each -> listed.add(InstanceText.text(each.key())));
        Set<String> alive = new HashSet<>();
        streams.keySet().forEach(i -> alive.add(address(i)));
        beats.forEach((i, lastHeartbeatMs) -> {
            if (node.loops().nowMs() - lastHeartbeatMs < UNHEALTHY_MS) {
                alive.add(address(i));
            }
        });
        assertThat(listed).as("instances with a live client are listed").containsAll(alive);
        assertThat(instances().stream().filter(Instance::isHealthy).map(each -> InstanceText.text(each.key())))
                .as("healthy instances without a live client are held")
                .allMatch(each -> alive.contains(each) || isHeld(held, each) || beats.containsKey(indexOf(each)));
        subscribers.check();
    }

    private static boolean isHeld(List<ClaimView> held, String address) {
        return held.stream()
                .anyMatch(each ->
                        InstanceText.text(each.registration().instance().key()).equals(address));
    }

    /** Ends all clients, some without deregistration, and resolves the held removals. No state may be left. */
    void end() {
        subscribers.disconnectAll();
        disconnect(SIZE, 0);
        node.operator().resolves(SERVICE, HeldRemovalsDecision.KEEP);
        node.advance(120_000);
        node.operator().resolves(SERVICE, HeldRemovalsDecision.REMOVE);
        node.advance(120_000);
        assertThat(node.registry().stats().claims()).as("claims").isZero();
        assertThat(node.registry().stats().heldRemovals()).as("held removals").isZero();
        assertThat(node.registry().stats().heldServices()).as("services").isZero();
        assertThat(node.clients().count()).as("clients").isZero();
        assertThat(node.fanouts().subscriptionCount()).as("subscriptions").isZero();
        assertThat(node.slowConsumers()).as("slow consumers").isZero();
        node.loops().all().forEach(loop -> assertThat(loop.waiting()).isZero());
    }

    private StreamClient removeStream(int i) {
        return Objects.requireNonNull(streams.remove(i));
    }

    private long healthy() {
        return instances().stream().filter(Instance::isHealthy).count();
    }

    private List<Instance> instances() {
        return node.instances(SERVICE);
    }

    private static List<Integer> all() {
        return IntStream.range(0, SIZE).boxed().toList();
    }

    private static List<Integer> some(List<Integer> from, int count, long seed) {
        List<Integer> shuffled = new ArrayList<>(from);
        Collections.shuffle(shuffled, new Random(seed));
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }

    private static String address(int i) {
        return "10.0.0." + i + ":80";
    }

    private static int indexOf(String address) {
        return Integer.parseInt(address.substring("10.0.0.".length(), address.indexOf(':')));
    }
}
