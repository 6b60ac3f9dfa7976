// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.BatchDelta;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.VisibleInstance;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The recent changes of services. */
class HistoryTest {

    private final TestRegistry node = TestRegistry.withOneLoop();

    private ServiceHistory history(String service) {
        var history = node.registry().histories().of(InstanceText.service(service));
        node.settle();
        return history.join();
    }

    private List<String> changes(String service) {
        return history(service).changes().stream()
                .map(change -> change.key() + " " + change.reason()
                        + (change.before() == null ? " added" : change.after() == null ? " removed" : " changed"))
                .toList();
    }

    @Test
    void eachChangeHasItsReason() {
        StreamClient shop = node.provider("shop");
        shop.registers("orders", "10.0.0.1:80");
        node.settle();
        HeartbeatClient beater = node.beater("beater");
        beater.registers("orders", "10.0.0.2:80");
        node.settle();
        node.advance(20_000);
        node.advance(20_000);
        shop.disconnects();
        node.settle();
        assertThat(changes("orders"))
                .containsExactly(
                        "10.0.0.1:80@DEFAULT LOST removed",
                        "10.0.0.2:80@DEFAULT EXPIRED removed",
                        "10.0.0.2:80@DEFAULT HEARTBEATS_MISSING changed",
                        "10.0.0.2:80@DEFAULT REGISTERED added",
                        "10.0.0.1:80@DEFAULT REGISTERED added");
        assertThat(history("orders").changes().get(0).clientId()).startsWith("shop/");
    }

    @Test
    void aServiceKeepsItsLastChanges() {
        StreamClient shop = node.provider("shop");
        for (int i = 1; i <= 100; i++) {
            shop.registers("orders", "10.0.0." + i + ":80");
            node.settle();
        }
        ServiceHistory history = history("orders");
        assertThat(history.changes()).hasSize(RecentChanges.PER_SERVICE);
        assertThat(history.changes().get(0).revision()).isEqualTo(100);
        assertThat(history.changes().get(RecentChanges.PER_SERVICE - 1).revision())
                .isEqualTo(101 - RecentChanges.PER_SERVICE);
    }

    @Test
    void whatABatchHadTooManyOfIsNotKnown() {
        List<Instance> many = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            many.add(Instance.of("10.0.0.1", 1_000 + i));
        }
        node.provider("shop").registers("orders", many, () -> {});
        node.settle();
        ServiceHistory history = history("orders");
        assertThat(history.changes()).hasSize(RecentChanges.PER_SERVICE);
        assertThat(history.knownSinceMs()).isEqualTo(history.changes().get(0).atMs());
    }

    @Test
    void ifMemoryIsShortTheServicesThatHaveNotChangedForLongAreForgotten() {
        RecentChanges changes = new RecentChanges(100_000, 1);
        changes.start(1, 1);
        StreamClient shop = node.provider("shop");
        RecentChanges.Changes first = null;
        for (int i = 1; i <= 2_000; i++) {
            String name = i % 2 == 0 ? "busy" : "quiet" + i;
            shop.registers(name, "10.0.0." + i % 200 + ":" + i);
            node.settle();
            ServiceState state = node.registry().shards().get(0).find(InstanceText.service(name));
            assertThat(state).isNotNull();
            if (state != null) {
                state.history = null;
                changes.add(
                        state,
                        BatchDelta.between(
                                List.of(new VisibleInstance(new InstanceKey("10.0.0." + i % 200, i, "DEFAULT"), null)),
                                state::visible));
                first = first == null ? state.history : first;
            }
        }
        assertThat(changes.of(InstanceText.service("busy")).changes()).hasSize(RecentChanges.PER_SERVICE);
        assertThat(changes.of(InstanceText.service("quiet1999")).changes()).hasSize(1);
        ServiceHistory forgotten = changes.of(InstanceText.service("quiet1"));
        assertThat(forgotten.changes()).isEmpty();
        assertThat(forgotten.knownSinceMs()).isGreaterThan(1);
        // The service refers to them until its next change.
        assertThat(first).isNotNull();
        assertThat(first == null ? null : first.newestFirst()).isEmpty();
    }

    @Test
    void aServiceWithLargeChangesLosesItsOwnOlderOnes() {
        RecentChanges changes = new RecentChanges(200_000, 1);
        changes.start(1, 1);
        StreamClient shop = node.provider("shop");
        addRegistration(changes, shop, "quiet", Instance.of("10.0.0.1", 80));
        for (int port = 1; port <= 40; port++) {
            addRegistration(changes, shop, "busy", InstanceText.at("10.0.0.2:" + port, Map.of("k", "v".repeat(5_000))));
        }

        ServiceHistory busy = changes.of(InstanceText.service("busy"));
        assertThat(busy.changes()).hasSizeBetween(3, 10);
        assertThat(busy.changes().get(0).key().port()).isEqualTo(40);
        assertThat(busy.knownSinceMs()).isGreaterThan(1);
        assertThat(changes.of(InstanceText.service("quiet")).changes()).hasSize(1);
    }

    @Test
    void largeFactsOfTheOnlyServiceAreDroppedToo() {
        RecentChanges changes = new RecentChanges(200_000, 1);
        changes.start(1, 1);
        Instance large = InstanceText.at("10.0.0.2:80", Map.of("k", "v".repeat(5_000)));
        ServiceState state = addRegistration(changes, node.provider("shop"), "busy", large);
        InstanceFacts facts = state.facts().instances().get(0);
        for (int atMs = 1; atMs <= 100; atMs++) {
            changes.add(state, new FactChange.OfInstance(atMs, 1, large.key(), facts, ChangeReason.REGISTERED, "", ""));
        }

        assertThat(changes.horizon().forgottenMs()).isBetween(90L, 99L);
    }

    private ServiceState addRegistration(RecentChanges changes, StreamClient client, String name, Instance instance) {
        client.registers(name, instance);
        node.settle();
        ServiceState state =
                Objects.requireNonNull(node.registry().shards().get(0).find(InstanceText.service(name)));
        state.history = null;
        changes.add(state, BatchDelta.between(List.of(new VisibleInstance(instance.key(), null)), state::visible));
        return state;
    }
}
