// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.fixture.TestWire;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FanoutTest {

    private static final View HEALTHY = View.of(List.of(), true);

    @Test
    void aBusyLoopGetsOneNotificationForSeveralRevisions() {
        TestRegistry node = TestRegistry.withLoops(2);
        int owner = ownerOf("orders", node);
        StreamClient a = node.provider("a");
        SubscriberClient far = node.reader("far", 1 - owner, TestWire.withDiffs());
        far.subscribes("orders");
        node.settle();
        for (int i = 1; i <= 5; i++) {
            a.registers("orders", "10.0.0.1:" + i);
            node.loops().get(owner).runUntilIdle();
        }
        assertThat(node.loops().get(1 - owner).waiting()).isEqualTo(1);
        node.settle();
        assertThat(far.received()).hasSize(2).last().asString().startsWith("orders 0->5 ");
    }

    @Test
    void aPublisherIsAnsweredBeforeManySubscribersGetItsChange() {
        TestRegistry node = TestRegistry.withOneLoop();
        List<SubscriberClient> readers =
                IntStream.range(0, 1_000).mapToObj(i -> node.reader("r" + i)).toList();
        readers.forEach(reader -> reader.subscribes("orders"));
        node.settle();
        LongSupplier served = () ->
                readers.stream().filter(reader -> reader.received().size() == 2).count();
        List<Long> before = new ArrayList<>();

        node.provider("a")
                .registers("orders", List.of(InstanceText.at("10.0.0.1:80")), () -> before.add(served.getAsLong()));
        node.advance(1);

        assertThat(before).containsExactly(0L);
        assertThat(served.getAsLong()).isEqualTo(1_000);
    }

    @Test
    void aMutedFanoutSendsNothing() {
        TestRegistry node = TestRegistry.withOneLoop();
        SubscriberClient reader = node.reader("r");
        reader.subscribes("orders");
        node.settle();
        node.fanouts().mute();
        node.provider("a").registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(reader.received()).containsExactly("orders @0 []");
    }

    @Test
    void aStreamThatBreaksDuringAWriteDoesNotAffectOthers() {
        TestRegistry node = TestRegistry.withOneLoop();
        SubscriberClient breaking = node.reader("breaking");
        SubscriberClient healthy = node.reader("healthy");
        breaking.subscribes("orders");
        healthy.subscribes("orders");
        node.settle();
        breaking.breaksWhenTold();
        node.provider("a").registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(healthy.mirror("orders").revision()).isEqualTo(1);
        assertThat(node.fanouts().subscriptionCount()).isEqualTo(1);
    }

    @Test
    void theLastStreamOfAServiceMayBreakDuringAWrite() {
        TestRegistry node = TestRegistry.withOneLoop();
        SubscriberClient breaking = node.reader("breaking");
        SubscriberClient healthy = node.reader("healthy");
        breaking.subscribes("orders");
        healthy.subscribes("bills");
        node.settle();
        breaking.breaksWhenTold();
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80");
        a.registers("bills", "10.0.0.1:80");
        node.settle();
        assertThat(healthy.mirror("bills").revision()).isEqualTo(1);
        assertThat(node.fanouts().subscriptionCount()).isEqualTo(1);
    }

    @Test
    void aHealthyOnlyViewChangesAtTheProtectionThreshold() {
        TestRegistry node = TestRegistry.withOneLoop();
        StreamClient a = node.provider("a");
        node.operator().setsThreshold("orders", 0.4);
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80", "10.0.0.3:80");
        node.settle();
        SubscriberClient reader = node.reader("r");
        reader.subscribes("orders", HEALTHY);
        node.settle();
        a.registers("orders", InstanceText.at("10.0.0.1:80").withHealthy(false));
        node.settle();
        a.registers("orders", InstanceText.at("10.0.0.2:80").withHealthy(false));
        node.settle();
        a.registers("orders", InstanceText.at("10.0.0.1:80"));
        node.settle();
        assertThat(reader.received())
                .containsExactly(
                        "orders @1 [10.0.0.1:80, 10.0.0.2:80, 10.0.0.3:80]",
                        "orders 1->2 -10.0.0.1:80",
                        "orders @3 [10.0.0.1:80 unhealthy, 10.0.0.2:80 unhealthy, 10.0.0.3:80] protected",
                        "orders @4 [10.0.0.1:80, 10.0.0.3:80]");
    }

    private static int ownerOf(String service, TestRegistry node) {
        node.executor().execute(new ConfigureService(InstanceText.service(service), null, null), outcome -> {});
        int owner = node.loops().get(0).waiting() > 0 ? 0 : 1;
        node.settle();
        return owner;
    }
}
