// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.View;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestNode;
import io.roster.server.property.Model.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Runs each action on the server and on the model, and compares them at intervals. */
final class ModelComparison {

    static final List<String> SERVICES = List.of("s1", "s2", "s3");
    static final List<String> ADDRESSES = List.of("10.0.0.1:80", "10.0.0.1:81", "10.0.0.2:80/east", "10.0.0.3:80");
    private static final int PROVIDERS = 3;
    private static final long SWEEP_MS = 5_000;

    private final TestNode node;
    private final Random random;
    private final Model model = new Model();
    private final InvariantChecker invariants;
    private final List<StreamClient> providers = new ArrayList<>();
    private final HeartbeatClient beater;
    private final Subscribers subscribers;
    private final List<Expected> expected = new ArrayList<>();
    private final long startMs;
    private final int timersAtFirst;

    /** A command and whether it should succeed. */
    private record Expected(String clientId, RecordedAck answer, boolean isOk) {}

    ModelComparison(int loops, long seed) {
        // In the model, overrides do not expire.
        node = new TestNode(loops, TestLimits.with(new OverrideLimits(10_000, Long.MAX_VALUE), MemoryLimits.NONE));
        timersAtFirst = node.timers();
        random = new Random(seed);
        invariants = new InvariantChecker(node, SERVICES);
        node.loops().afterEachStep(invariants::check);
        for (int i = 0; i < PROVIDERS; i++) {
            providers.add(node.provider("p" + i));
        }
        beater = node.beater("b");
        subscribers = new Subscribers(node);
        startMs = node.loops().nowMs();
    }

    Subscribers subscribers() {
        return subscribers;
    }

    void register(int client, String service, Instance instance) {
        Place place = new Place(service, instance.key());
        int turn = invariants.touch(place);
        String id = providers.get(client).client().id();
        model.register(id, service, instance, null);
        providers.get(client).registers(service, List.of(instance), () -> acknowledged(place, turn));
    }

    /** After the acknowledgement, the instance is visible as in the model, unless another command has changed it. */
    private void acknowledged(Place place, int turn) {
        Instance expected = model.list(place.service()).get(place.key());
        if (expected != null) {
            invariants.acknowledge(place, expected, turn);
        }
    }

    void deregister(int client, String service, String address) {
        Place place = new Place(service, InstanceText.key(address));
        invariants.touch(place);
        String id = providers.get(client).client().id();
        boolean exists = model.deregister(id, place);
        expected.add(new Expected(id, providers.get(client).deregisters(service, address), exists));
    }

    void reconnect(int client) {
        String id = providers.get(client).client().id();
        model.disconnect(id).forEach(invariants::touch);
        expected.removeIf(each -> each.clientId.equals(id) && !each.answer.isDone());
        StreamClient before = providers.set(client, node.provider("p" + client));
        before.disconnects();
    }

    void registerWithHeartbeats(String service, Instance instance) {
        Place place = new Place(service, instance.key());
        int turn = invariants.touch(place);
        model.register(addressOf(place), service, instance, node.loops().nowMs());
        beater.registers(service, instance, () -> acknowledged(place, turn));
    }

    void sendHeartbeat(String service, String address) {
        Place place = new Place(service, InstanceText.key(address));
        invariants.touch(place);
        expect(
                beater.beats(service, address),
                model.renew(addressOf(place), place, node.loops().nowMs()));
    }

    void deregisterWithHeartbeats(String service, String address) {
        Place place = new Place(service, InstanceText.key(address));
        invariants.touch(place);
        expect(beater.deregisters(service, address), model.deregister(addressOf(place), place));
    }

    private static String addressOf(Place place) {
        InstanceKey key = place.key();
        return key.ip() + ':' + key.port();
    }

    void override(String service, String address, boolean enabled) {
        Place place = new Place(service, InstanceText.key(address));
        invariants.touch(place);
        model.override(place, new InstanceOverride(enabled, null, null));
        if (enabled) {
            node.operator().enables(service, address);
        } else {
            node.operator().disables(service, address);
        }
    }

    void removeOverride(String service, String address) {
        Place place = new Place(service, InstanceText.key(address));
        invariants.touch(place);
        expect(node.operator().undoes(service, address), model.removeOverride(place));
    }

    void step(int times) {
        for (int i = 0; i < times; i++) {
            node.loops().step(random);
        }
    }

    void advance(long ms) {
        settle();
        long from = node.loops().nowMs() - startMs;
        for (long round = from / SWEEP_MS + 1; round * SWEEP_MS <= from + ms; round++) {
            model.sweep(startMs + round * SWEEP_MS).forEach(invariants::touch);
        }
        node.advance(ms);
        check();
    }

    /** Runs all waiting commands in random order and compares the server with the model. */
    void settle() {
        node.loops().settle(random);
        check();
    }

    private void check() {
        node.loops().settle(random);
        for (String service : SERVICES) {
            assertThat(node.instances(service))
                    .as("list of %s", service)
                    .containsExactlyElementsOf(model.list(service).values());
        }
        assertThat(node.registry().stats().claims()).as("claims").isEqualTo(model.claimCount());
        subscribers.check();
    }

    private void expect(RecordedAck answer, boolean isOk) {
        expected.add(new Expected("", answer, isOk));
    }

    /** Disconnects all clients and advances the clock. No state may be left. */
    void end() {
        settle();
        expected.forEach(each -> assertThat(each.answer.isOk()).isEqualTo(each.isOk));
        subscribers.readAll();
        settle();
        subscribers.checkAll();
        subscribers.disconnectAll();
        for (int i = 0; i < PROVIDERS; i++) {
            model.disconnect(providers.get(i).client().id()).forEach(invariants::touch);
            providers.get(i).disconnects();
        }
        model.overridden().forEach(place -> removeOverride(place.service(), InstanceText.text(place.key())));
        advance(120_000);
        assertThat(node.registry().stats().claims()).as("claims").isZero();
        assertThat(node.registry().stats().heldServices()).as("services").isZero();
        assertThat(node.registry().stats().services()).as("service names").isZero();
        assertThat(node.clients().count()).as("clients").isZero();
        assertThat(node.fanouts().subscriptionCount()).as("subscriptions").isZero();
        assertThat(node.slowConsumers()).as("slow consumers").isZero();
        assertThat(node.timers()).as("timers").isEqualTo(timersAtFirst);
        node.loops()
                .all()
                .forEach(loop -> assertThat(loop.waiting()).as("mailbox").isZero());
    }

    static View view(int number) {
        return switch (number) {
            case 0 -> View.of(List.of("DEFAULT"), false);
            case 1 -> View.of(List.of(), true);
            default -> View.ALL;
        };
    }
}
