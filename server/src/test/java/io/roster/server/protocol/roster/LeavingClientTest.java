// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.server.cluster.member.Members;
import io.roster.server.fixture.TestNode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that was asked to move may close its stream before its new member has replicated its registrations. */
class LeavingClientTest {

    private final CompletableFuture<Boolean> catchUp = new CompletableFuture<>();

    private final TestNode node = TestNode.withOneLoop().withMembers(new Members() {
        @Override
        public CompletableFuture<Boolean> catchUp() {
            return catchUp;
        }
    });

    private final NativeWireServer wire = new NativeWireServer(node);
    private final TestStream stream = wire.greets(ClientKind.CLIENT_KIND_CONNECTION);

    @BeforeEach
    void register() {
        stream.requestOk(ClientMessages.register(
                "orders", Instance.newBuilder().setIp("10.0.0.1").setPort(80)));
    }

    @AfterEach
    void stop() {
        wire.close();
    }

    @Test
    void itsInstancesStayUntilTheOtherMembersHaveSentTheirChanges() {
        wire.askToLeave();

        stream.halfCloses();
        assertThat(node.list("orders")).hasSize(1);
        assertThat(stream.end()).isNull();

        catchUp.complete(true);
        node.settle();
        assertThat(node.list("orders")).isEmpty();
        assertThat(stream.end()).isEqualTo(Status.OK);
    }

    @Test
    void aStoppingMemberWaitsOnlyForAClientThatMovesByItself() {
        wire.askToLeave();
        assertThat(wire.awaitsLeavingClients()).isFalse();

        TestStream sdk = wire.connects();
        sdk.requestOk(ClientMessage.newBuilder()
                .setHello(Hello.newBuilder()
                        .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                        .setFollowsQuorum(true)));
        wire.askToLeave();
        assertThat(wire.awaitsLeavingClients()).isTrue();

        catchUp.complete(true);
        sdk.halfCloses();
        assertThat(wire.awaitsLeavingClients()).isFalse();
    }

    @Test
    void aClientThatWasNotAskedToMoveEndsAtOnce() {
        stream.halfCloses();

        assertThat(node.list("orders")).isEmpty();
        assertThat(stream.end()).isEqualTo(Status.OK);
    }
}
