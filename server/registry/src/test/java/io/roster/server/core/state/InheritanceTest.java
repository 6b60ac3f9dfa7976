// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.Namespace;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.fixture.TestWire;
import io.roster.server.property.Property;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class InheritanceTest {

    private static final List<String> LEVELS = List.of("test", "team", "pr");

    private final TestRegistry node = TestRegistry.withLoops(3);
    private final StreamClient provider = node.provider("provider");

    private void inherit(boolean isOn) {
        node.registry()
                .inheritance()
                .use(
                        isOn
                                ? new Lineage(List.of(
                                        new Namespace("team", "", "", "test"), new Namespace("pr", "", "", "team")))
                                : Lineage.NONE);
    }

    /** Registrations, subscriptions and parents change in any order; each subscriber and each query has the nearest list. */
    @Test
    void everyReaderGetsTheNearestList() {
        long seed = Property.firstSeed();
        Random random = new Random(seed);
        Map<String, Set<String>> registered = new HashMap<>();
        Map<String, SubscriberClient> readers = new HashMap<>();
        boolean isOn = false;
        for (int round = 0; round < 2_000; round++) {
            for (int step = random.nextInt(3); step >= 0; step--) {
                String level = LEVELS.get(random.nextInt(LEVELS.size()));
                String service = level + "|orders";
                String address = "10.0." + LEVELS.indexOf(level) + '.' + random.nextInt(2) + ":80";
                Set<String> own = registered.computeIfAbsent(level, first -> new TreeSet<>());
                int action = random.nextInt(10);
                if (action == 0) {
                    isOn = !isOn;
                    inherit(isOn);
                } else if (action < 4 && readers.containsKey(level)) {
                    Objects.requireNonNull(readers.remove(level)).disconnects();
                } else if (action < 4) {
                    SubscriberClient reader = node.reader("reader", random.nextInt(3), TestWire.withDiffs());
                    reader.subscribes(service);
                    readers.put(level, reader);
                } else if (own.add(address)) {
                    provider.registers(service, address);
                } else {
                    own.remove(address);
                    provider.deregisters(service, address);
                }
                node.loops().step(random);
            }
            node.loops().settle(random);
            Set<String> nearest = Set.of();
            for (String level : LEVELS) {
                Set<String> own = registered.getOrDefault(level, Set.of());
                nearest = own.isEmpty() && isOn ? nearest : own;
                assertThat(node.list(level + "|orders"))
                        .as("seed %d, query in %s", seed, level)
                        .containsExactlyElementsOf(nearest);
                SubscriberClient reader = readers.get(level);
                if (reader != null) {
                    assertThat(InstanceText.texts(
                                    reader.mirror(level + "|orders").instances()))
                            .as("seed %d, subscriber in %s", seed, level)
                            .containsExactlyElementsOf(nearest);
                }
            }
            assertThat(node.registry().stats().listed())
                    .isEqualTo(registered.values().stream().mapToInt(Set::size).sum());
        }
        readers.values().forEach(SubscriberClient::disconnects);
        provider.leaves();
        node.settle();
        assertThat(node.registry().stats().heldServices()).isZero();
        assertThat(node.registry().stats().failures()).isZero();
    }

    @Test
    void aNewSubscriberNeverGetsAnEmptyListFirst() {
        inherit(true);
        provider.registers("test|orders", "10.0.0.1:80");
        node.settle();
        SubscriberClient reader = node.reader("reader");

        reader.subscribes("pr|orders");
        node.settle();

        assertThat(reader.received()).isNotEmpty().allMatch(message -> message.contains("10.0.0.1:80"));
    }

    @Test
    void theNamesOfAllLevelsAreListedOnce() {
        inherit(true);
        List.of("test|b", "test|c", "team|c", "pr|a", "pr|c", "other|d")
                .forEach(each -> provider.registers(each, "10.0.0.1:80"));
        node.settle();

        assertThat(node.registry().inheritance().names("pr", null, null))
                .toIterable()
                .containsExactly(
                        InstanceText.service("pr|a"), InstanceText.service("pr|b"), InstanceText.service("pr|c"));
        assertThat(node.registry().inheritance().names("test", null, null))
                .toIterable()
                .hasSize(2);
    }
}
