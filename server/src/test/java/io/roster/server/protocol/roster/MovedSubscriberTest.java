// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.register;
import static io.roster.server.protocol.roster.ClientMessages.subscribe;
import static io.roster.server.protocol.roster.ClientMessages.unsubscribe;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Budget;
import io.roster.server.fixture.TestNode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client that comes from another member gets no older list than the one that it had there. */
class MovedSubscriberTest {

    /** The test completes them, as a lagging replication stream would. */
    private final Queue<CompletableFuture<Boolean>> catchUps = new ArrayDeque<>();

    private final NativeWireServer wire =
            new NativeWireServer(TestNode.withOneLoop().withMembers(new Members() {
                @Override
                public CompletableFuture<Boolean> catchUp() {
                    CompletableFuture<Boolean> pending = new CompletableFuture<>();
                    catchUps.add(pending);
                    return pending;
                }
            }));

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void anInstanceThatLeftDuringTheHandshakeDoesNotReturn() {
        TestStream provider = wire.greets(0);
        provider.requestOk(register("orders", instance("127.0.0.1", 80)));
        TestStream moved = arrive(true);

        moved.send(subscribe("orders"));
        wire.node().settle();
        assertThat(moved.pushes()).isEmpty();
        provider.halfCloses();
        completeCatchUp(true);

        assertThat(moved.pushes()).singleElement().satisfies(push -> {
            assertThat(push.hasSnapshot()).isTrue();
            assertThat(push.getSnapshot().getInstancesList()).isEmpty();
        });
        moved.requestOk(subscribe("billing"));
    }

    @Test
    void laterMessagesAndTheCloseKeepTheirOrder() {
        TestStream moved = arrive(true);
        long first = moved.send(subscribe("orders"));
        long second = moved.send(unsubscribe("orders"));
        moved.halfCloses();

        completeCatchUp(true);

        assertThat(moved.received())
                .filteredOn(ServerMessage::hasReply)
                .map(each -> each.getReply().getRequestId())
                .endsWith(first, second);
        assertThat(moved.end()).isEqualTo(Status.OK);
    }

    @Test
    void anUnresponsiveMemberDelaysTheClientOnlyOnce() {
        TestStream moved = arrive(false);

        moved.requestOk(subscribe("orders"));

        assertThat(moved.welcome().getMayBeOlder()).isTrue();
    }

    @Test
    void waitingMessagesAreChargedAndOnlyLongOnesAreRejected() {
        Budget heap = wire.node().registry().budgets().heap();
        TestStream moved = arrive(true);
        long before = heap.used();
        moved.send(subscribe("x".repeat(50_000)));
        wire.node().settle();
        assertThat(heap.used()).isGreaterThan(before + 50_000);

        long rest = heap.max() - heap.used();
        heap.count("", rest);
        moved.send(subscribe("y".repeat(50_000)));
        moved.send(ClientMessages.heartbeat());
        wire.node().settle();
        heap.count("", -rest);
        completeCatchUp(true);

        assertThat(moved.received())
                .filteredOn(ServerMessage::hasReply)
                .map(each -> each.getReply().getCode())
                .endsWith(Reply.Code.CODE_INVALID_ARGUMENT, Reply.Code.CODE_RESOURCE_EXHAUSTED, Reply.Code.CODE_OK);
        assertThat(heap.used()).isEqualTo(before);
    }

    private TestStream arrive(boolean haveAllResponded) {
        ClientMessage.Builder hello = ClientMessages.hello(ClientKind.CLIENT_KIND_CONNECTION);
        hello.getHelloBuilder().setWasConnected(true);
        TestStream stream = wire.connects();
        stream.send(hello);
        wire.node().settle();
        completeCatchUp(haveAllResponded);
        return stream;
    }

    private void completeCatchUp(boolean haveAllResponded) {
        catchUps.remove().complete(haveAllResponded);
        wire.node().settle();
    }
}
