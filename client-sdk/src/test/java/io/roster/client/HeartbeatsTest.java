// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.InstanceRef;
import io.roster.proto.v1.Reply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HeartbeatsTest {
    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client(RosterClientBuilder::heartbeats, "a:1");

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void sendsHeartbeatsAtTheServersInterval() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));

        network.advance(20_000);

        assertThat(server.stream().received.get(0).getHello().getClientKind())
                .isEqualTo(ClientKind.CLIENT_KIND_IP_PORT);
        assertThat(beats()).isEqualTo(4);
    }

    @Test
    void sendsHeartbeatsAtTheShortestIntervalOfItsInstances() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.answer(client.registerInstanceAsync(
                "orders",
                Instance.builder("10.0.0.7", 2)
                        .metadata("preserved.heart.beat.interval", "1000")
                        .build()));

        network.advance(20_000);

        assertThat(beats()).isEqualTo(20);
    }

    @Test
    void sendsThreeHeartbeatsWithinAShortTimeout() {
        network.answer(client.registerInstanceAsync(
                "orders",
                Instance.builder("10.0.0.7", 1)
                        .metadata("preserved.heart.beat.interval", "0")
                        .metadata("preserved.heart.beat.timeout", "3000")
                        .build()));

        network.advance(20_000);

        assertThat(beats()).isEqualTo(20);
    }

    @Test
    void sendsNoHeartbeatsWithoutAnInstance() {
        network.advance(20_000);

        assertThat(beats()).isZero();
    }

    @Test
    void sendsNoHeartbeatWhileOneIsUnanswered() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> message.hasHeartbeat() ? null : FakeServer.ok();

        network.advance(20_000);

        assertThat(beats()).isEqualTo(1);
    }

    @Test
    void registersAgainTheDesiredInstancesThatTheServerReportsAsMissing() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 2));
        server.answers = message -> message.hasHeartbeat()
                ? FakeServer.refused(Reply.Code.CODE_NOT_FOUND, "")
                        .addNotRegistered(missing(1))
                        .addNotRegistered(missing(3))
                : FakeServer.ok();

        network.advance(5_000);

        var registered = server.stream().received(BodyCase.REGISTER);
        assertThat(registered).hasSize(3);
        assertThat(registered.get(2).getRegister().getInstancesList())
                .map(ProtoMapper::instance)
                .containsExactly(Instance.of("10.0.0.7", 1));
    }

    @Test
    void sendsHeartbeatsAfterAReconnect() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.stream().drop();
        network.advanceToReconnect();

        network.advance(20_000);

        assertThat(server.streams).hasSize(2);
        assertThat(beats()).isBetween(3, 4);
    }

    private int beats() {
        return server.stream().received(BodyCase.HEARTBEAT).size();
    }

    private static InstanceRef missing(int port) {
        return InstanceRef.newBuilder()
                .setService(ProtoMapper.ref(ServiceName.of("public", "DEFAULT_GROUP", "orders")))
                .setInstance(ProtoMapper.message(new InstanceKey("10.0.0.7", port, "DEFAULT")))
                .build();
    }
}
