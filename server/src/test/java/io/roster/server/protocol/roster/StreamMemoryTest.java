// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.core.model.Budget;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What streams keep counts toward a budget, and is released when they end. */
class StreamMemoryTest {

    @AutoClose
    private final NativeWireServer wire = new NativeWireServer();

    private final Budget heap = wire.node().registry().budgets().heap();

    @Test
    void aWatchKeepsNoRequestUntilItsClientHalfCloses() {
        WatchRequest request = WatchRequest.newBuilder()
                .setService(ClientMessages.service("x".repeat(50_000)))
                .build();

        assertThat(wire.sends(RegistryGrpc.getWatchMethod(), request, 1).end())
                .extracting(Status::getCode)
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void aWatchOfConfigurationsIsChargedBeforeItsClientHalfCloses() {
        ReceivedMessages<ConfigEvent> watch = watchAll(1);
        assertThat(wire.node().listening().used()).isPositive();

        watch.cancels();
        wire.node().settle();
        assertThat(wire.node().listening().used()).isZero();
    }

    @Test
    void unreadChangesOfConfigurationsAreCharged() {
        ReceivedMessages<ConfigEvent> watch = watchAll(1);
        long before = wire.node().listening().used();

        publish(10);
        assertThat(wire.node().listening().used()).isGreaterThan(before + 400);

        watch.reads(100);
        wire.node().settle();
        assertThat(wire.node().listening().used()).isEqualTo(before);
    }

    @Test
    void withoutMemoryOnlyAWatchThatDoesNotReadEnds() {
        ReceivedMessages<ConfigEvent> reading = watchAll(100);
        ReceivedMessages<ConfigEvent> slow = watchAll(1);
        wire.node().listening().count("", wire.node().listening().max());

        publish(3);

        assertThat(reading.end()).isNull();
        assertThat(reading.messages()).filteredOn(ConfigEvent::hasConfig).hasSize(3);
        assertThat(slow.end()).extracting(Status::getCode).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void theKeysOfExpiredLeasesAreChargedUntilTheStreamEnds() {
        TestStream stream = wire.greets(ClientKind.CLIENT_KIND_IP_PORT);
        long ofStream = heap.used();
        stream.requestOk(ClientMessages.register("orders", ClientMessages.instance("10.0.0.1", 80)));
        wire.node().advance(600_000);
        assertThat(wire.node().list("orders")).isEmpty();
        assertThat(heap.used()).isGreaterThan(ofStream);

        stream.cancels();
        assertThat(heap.used()).isZero();
    }

    @Test
    void aHugeHelloIsRejected() {
        ClientMessage.Builder hello = ClientMessages.hello(1_000, ByteString.copyFrom(new byte[20_000]));

        assertThat(wire.connects().request(hello).getCode()).isEqualTo(Reply.Code.CODE_INVALID_ARGUMENT);
    }

    private ReceivedMessages<ConfigEvent> watchAll(int room) {
        WatchConfigsRequest request = WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigSelector.newBuilder().setPrefix(true))
                .build();
        return wire.sends(ConfigGrpc.getWatchMethod(), request, room);
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            wire.node().configs().publish("DEFAULT_GROUP", "c" + i);
            wire.node().settle();
        }
    }
}
