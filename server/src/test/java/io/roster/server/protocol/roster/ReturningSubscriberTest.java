// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage;
import io.roster.server.client.EarlierState;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Limits;
import io.roster.server.fixture.TestNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A subscriber that returns after a restart must drop deregistered instances, but not those that the server has lost. */
class ReturningSubscriberTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
        RESTORED, false, false
        RESTORED, true,  true
        OUTDATED, false, true
        UNKNOWN,  false, true
        NONE,     false, true
        """)
    void itKeepsMissingInstancesOnlyIfTheListMayBeIncomplete(EarlierState earlier, boolean isMember, boolean keeps) {
        TestNode node = new TestNode(1, Limits.DEFAULT, 10_000, TestNode.EPOCH, unused -> {}, earlier)
                .withMembers(isMember ? new Members() {} : Members.NONE);
        try (NativeWireServer wire = new NativeWireServer(node)) {
            TestStream consumer = wire.greets(0);
            ClientMessage.Builder request = ClientMessages.subscribe("orders");
            request.getSubscribeBuilder().getHaveBuilder().setEpoch(TestNode.EPOCH - 1);

            consumer.requestOk(request);

            assertThat(consumer.pushes()).singleElement().satisfies(push -> {
                assertThat(push.hasSnapshot()).isTrue();
                assertThat(push.getSnapshot().getStartupGrace()).isEqualTo(keeps);
            });
        }
    }
}
