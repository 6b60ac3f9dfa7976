// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.server.cluster.member.Members;
import io.roster.server.fixture.TestNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** During a long election, even a member of the majority tells its clients to look for another one. */
class LostQuorumTest {

    private boolean lacksQuorum = true;

    @ParameterizedTest
    @CsvSource({"true, 60000, 1", "false, 1000, 1", "false, 10000, 0"})
    void aClientThatMayHaveMovedKeepsItsInstancesWhenItClosesItsStream(boolean staysLost, long afterMs, int listed) {
        TestNode node = TestNode.withOneLoop().withMembers(new Members() {
            @Override
            public boolean isIsolated() {
                return lacksQuorum;
            }
        });
        try (NativeWireServer wire = new NativeWireServer(node)) {
            TestStream stream = wire.connects();
            stream.requestOk(ClientMessage.newBuilder()
                    .setHello(Hello.newBuilder()
                            .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                            .setGracePeriodMs(5_000)
                            .setFollowsQuorum(true)));
            stream.requestOk(ClientMessages.register(
                    "orders", Instance.newBuilder().setIp("10.0.0.1").setPort(80)));
            wire.balance();
            lacksQuorum = staysLost;
            wire.balance();
            node.advance(afterMs);

            stream.halfCloses();

            node.advance(4_900);
            assertThat(node.list("orders")).hasSize(listed);
            node.advance(200);
            assertThat(node.list("orders")).isEmpty();
        }
    }
}
