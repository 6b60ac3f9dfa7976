// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.OperatorGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class SdkHandoverIT {

    @Test
    void aClientThatWasGivenOnlyAStoppingMemberMovesWithItsSession() throws InterruptedException {
        try (TestCluster cluster = TestCluster.start(2, "--leave-grace=60s");
                RosterClient client = connectWhenBothServe(cluster.server(0))) {
            client.registerInstance("orders", "127.0.0.7", 1);
            ServerStatus before = client.serverStatus();

            cluster.server(0).stop();

            ServerStatus after = await().atMost(Timeouts.EVENT)
                    .until(
                            client::serverStatus,
                            status -> status.serverId() != null
                                    && !status.serverId().equals(before.serverId()));
            assertThat(after.clientId()).isEqualTo(before.clientId());
            assertThat(after.lastError()).contains("this is the server that the client is leaving");
        }
    }

    /** A member tells its clients of another one only after that one's beacon says that it serves. */
    private static RosterClient connectWhenBothServe(TestServer member) {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + member.grpcPort(), InsecureChannelCredentials.create())
                .build();
        try {
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(OperatorGrpc.newBlockingStub(channel)
                                    .listMembers(ListMembersRequest.getDefaultInstance())
                                    .getMembersList())
                            .extracting(each -> each.getState() + " " + each.getPhase())
                            .containsExactly("STATE_SELF PHASE_SERVING", "STATE_CONNECTED PHASE_SERVING"));
        } finally {
            channel.shutdownNow();
        }
        return member.client().build();
    }
}
