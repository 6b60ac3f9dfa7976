// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.fixture.TestWire;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The messages that subscribers receive for a change. */
class PushTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");
    private final SubscriberClient reader = node.reader("r");

    @Test
    void aNewSubscriberReceivesTheWholeList() {
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.settle();
        reader.subscribes("orders");
        node.settle();
        assertThat(reader.received()).containsExactly("orders @1 [10.0.0.1:80, 10.0.0.2:80]");
    }

    @Test
    void aSubscriberOfAnUnknownServiceReceivesAnEmptyListAndThenItsChanges() {
        reader.subscribes("orders");
        node.settle();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(reader.received()).containsExactly("orders @0 []", "orders 0->1 +10.0.0.1:80");
    }

    @Test
    void aChangeIsSentWithoutADelay() {
        reader.subscribes("orders");
        node.settle();
        long before = node.loops().nowMs();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.loops().nowMs()).isEqualTo(before);
        assertThat(reader.mirror("orders").revision()).isEqualTo(1);
    }

    @Test
    void aDiffContainsAddedChangedAndRemovedInstances() {
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.settle();
        reader.subscribes("orders");
        node.settle();
        a.deregisters("orders", "10.0.0.1:80");
        a.registers("orders", InstanceText.at("10.0.0.2:80").withWeight(3));
        a.registers("orders", "10.0.0.3:80");
        node.settle();
        assertThat(reader.received()).last().isEqualTo("orders 1->2 +10.0.0.2:80 weight 3.0 +10.0.0.3:80 -10.0.0.1:80");
    }

    @Test
    void aCommandWithoutAVisibleChangeSendsNothing() {
        a.registers("orders", "10.0.0.1:80");
        reader.subscribes("orders");
        node.settle();
        int before = reader.received().size();
        a.registers("orders", "10.0.0.1:80");
        a.registers("bills", "10.0.0.1:80");
        node.settle();
        assertThat(reader.received()).hasSize(before);
    }

    @Test
    void aProtocolWithoutDiffsReceivesWholeLists() {
        SubscriberClient plain = node.reader("n", 0, TestWire.withoutDiffs());
        plain.subscribes("orders");
        node.settle();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(plain.received()).containsExactly("orders @0 []", "orders @1 [10.0.0.1:80]");
    }

    @Test
    void subscribersShareTheEncodedMessage() {
        TestWire wire = TestWire.withDiffs();
        List<SubscriberClient> readers = IntStream.range(0, 900)
                .mapToObj(i -> node.reader("r" + i, 0, wire))
                .toList();
        readers.forEach(each -> each.subscribes("orders"));
        node.settle();
        assertThat(wire.encoded()).isEqualTo(1);
        a.registers("orders", "10.0.0.1:80");
        node.advance(1);
        assertThat(wire.encoded()).isEqualTo(2);
        assertThat(readers)
                .allSatisfy(each -> assertThat(each.mirror("orders").revision()).isEqualTo(1));
    }

    @Test
    void aViewReceivesOnlyChangesOfItsInstances() {
        View east = View.of(List.of("east"), false);
        reader.subscribes("orders", east);
        node.settle();
        a.registers("orders", "10.0.0.1:80/west");
        node.settle();
        a.registers("orders", "10.0.0.2:80/east");
        node.settle();
        assertThat(reader.received()).containsExactly("orders @0 []", "orders 1->2 +10.0.0.2:80/east");
    }

    @Test
    void aStreamMaySubscribeSeveralViewsOfAService() {
        reader.subscribes("orders");
        reader.subscribes("orders", View.of(List.of("east"), false));
        a.registers("orders", "10.0.0.1:80/west", "10.0.0.2:80/east");
        node.settle();
        assertThat(reader.mirror("orders").instances()).hasSize(2);
        assertThat(reader.mirror("orders", View.of(List.of("east"), false)).instances())
                .hasSize(1);
    }

    @Test
    void aChangeOfTheThresholdThatChangesTheProtectionIsSent() {
        a.registers("orders", InstanceText.at("10.0.0.1:80").withHealthy(false));
        a.registers("orders", "10.0.0.2:80");
        reader.subscribes("orders");
        node.settle();
        node.operator().setsThreshold("orders", 0.5);
        node.settle();
        assertThat(reader.mirror("orders").isProtected()).isTrue();
    }
}
