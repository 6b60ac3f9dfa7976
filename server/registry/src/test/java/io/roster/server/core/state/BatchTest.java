// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.VisibleInstance;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** One service whose changes cannot be published must not affect the others of its batch. */
class BatchTest {

    private final TestRegistry node = TestRegistry.withOneLoop();

    @Test
    void aServiceThatFailsToPublishItsChangesPublishesItsWholeListInstead() {
        StreamClient provider = node.provider("a");
        SubscriberClient reader = node.reader("r");
        reader.subscribes("orders");
        provider.registers("orders", "10.0.0.1:80");
        node.settle();
        node.loops().get(0).runHere(() -> {
            RecordedAck orders = provider.registers("orders", "10.0.0.2:80");
            RecordedAck bills = provider.registers("bills", "10.0.0.3:80");
            breakChanges("orders");
            assertThat(orders.isDone() || bills.isDone()).isFalse();
        });
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        assertThat(node.list("bills")).containsExactly("10.0.0.3:80");
        assertThat(node.snapshot("orders").all().digest())
                .isEqualTo(node.instances("orders").stream()
                        .mapToLong(instance -> instance.digest())
                        .sum());
        assertThat(InstanceText.texts(reader.mirror("orders").instances())).isEqualTo(node.list("orders"));
        assertThat(node.registry().stats().failures()).isEqualTo(1);
        provider.registers("orders", "10.0.0.4:80");
        node.settle();
        assertThat(InstanceText.texts(reader.mirror("orders").instances()))
                .hasSize(3)
                .isEqualTo(node.list("orders"));
    }

    @Test
    void aBatchEndsWhenManyServicesHaveChanged() {
        StreamClient provider = node.provider("a");
        node.loops().get(0).runHere(() -> {
            List<RecordedAck> acks = new ArrayList<>();
            for (int i = 0; i < Batch.LARGE + 1; i++) {
                acks.add(provider.registers("service " + i, "10.0.0.1:80"));
            }
            assertThat(acks.subList(0, Batch.LARGE)).allMatch(RecordedAck::isDone);
            assertThat(acks.get(Batch.LARGE).isDone()).isFalse();
        });
        node.settle();
        assertThat(node.list("service " + Batch.LARGE)).containsExactly("10.0.0.1:80");
    }

    @Test
    void listsArriveInOrderIfAnAcknowledgementLeadsToManyChanges() {
        List<Long> revisions = new ArrayList<>();
        node.registry().listen(InstanceText.service("orders"), list -> revisions.add(list.revision()));
        StreamClient provider = node.provider("a");
        provider.registers("orders", List.of(InstanceText.at("10.0.0.1:80")), () -> {
            for (int i = 0; i < 2 * Batch.LARGE; i++) {
                provider.registers("service " + i, "10.0.0.1:80");
            }
            provider.registers("orders", "10.0.0.2:80");
            for (int i = 0; i < 2 * Batch.LARGE; i++) {
                provider.registers("service " + i, "10.0.0.2:80");
            }
        });
        node.settle();
        assertThat(revisions).isSorted().hasSizeGreaterThan(2);
    }

    /** Makes the changes of the current batch unusable, as an unknown error of the server would. */
    @SuppressWarnings("NullAway")
    private void breakChanges(String service) {
        Objects.requireNonNull(node.registry().shards().get(0).find(InstanceText.service(service)))
                .list()
                .changes()
                .add(new VisibleInstance(null, null), null);
    }
}
