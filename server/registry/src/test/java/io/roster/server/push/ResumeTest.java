// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.View;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A subscriber that reconnects sends its revision and receives only later changes. */
class ResumeTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");
    private final SubscriberClient before = node.reader("before");
    private final SubscriberClient after = node.reader("after");

    @BeforeEach
    void subscribeAndDisconnect() {
        before.subscribes("orders");
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        before.disconnects();
        node.settle();
    }

    @Test
    void anUnchangedListIsNotSentAgain() {
        after.resumes("orders", before);
        node.settle();
        assertThat(after.received()).isEmpty();
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        assertThat(after.received()).containsExactly("orders 1->2 +10.0.0.2:80");
    }

    @Test
    void missedChangesAreSentAsOneDiff() {
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        a.deregisters("orders", "10.0.0.1:80");
        node.settle();
        after.resumes("orders", before);
        node.settle();
        assertThat(after.received()).containsExactly("orders 1->3 +10.0.0.2:80 -10.0.0.1:80");
    }

    @Test
    void aSubscriberFarBehindReceivesTheWholeList() {
        for (int i = 0; i < 100; i++) {
            a.deregistersAll("orders");
            a.registers("orders", "10.0.0.1:" + i);
            node.settle();
        }
        after.resumes("orders", before);
        node.settle();
        assertThat(after.received()).containsExactly("orders @101 [10.0.0.1:99]");
    }

    @Test
    void theChangeLogIsDroppedWithoutSubscribers() {
        node.advance(60_000);
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        after.resumes("orders", before);
        node.settle();
        assertThat(after.received()).containsExactly("orders @2 [10.0.0.1:80, 10.0.0.2:80]");
    }

    @Test
    void aLaterRevisionThanTheServersIsAnsweredWithTheWholeList() {
        after.subscribes("orders", View.ALL, 99);
        node.settle();
        assertThat(after.received()).containsExactly("orders @1 [10.0.0.1:80]");
    }

    @Test
    void theListOfARemovedServiceIsSentAsEmpty() {
        a.disconnects();
        node.settle();
        after.subscribes("orders", View.ALL, 1);
        node.settle();
        assertThat(after.mirror("orders").instances()).isEmpty();
        assertThat(after.received()).isNotEmpty();
    }

    @Test
    void theListOfARecreatedServiceIsCorrect() {
        a.deregistersAll("orders");
        node.settle();
        node.advance(120_000);
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        after.resumes("orders", before);
        node.settle();
        assertThat(after.mirror("orders").instances()).hasSize(1);
    }

    @Test
    void aResumedHealthyOnlyViewIsCorrect() {
        View healthy = View.of(List.of(), true);
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        after.subscribes("orders", healthy, 1);
        node.settle();
        assertThat(after.mirror("orders", healthy).instances()).hasSize(2);
    }
}
