// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.proto.v1.ClientKind.CLIENT_KIND_IP_PORT;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Reply;
import io.roster.server.fixture.Mutations;
import io.roster.server.fixture.TestNode;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import io.roster.server.protocol.roster.registry.InboundMarshaller;
import io.roster.server.protocol.roster.registry.InboundMessage;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Sends random and mutated messages. The server answers each of them once, a refused message changes nothing, and the
 * stream stays open.
 */
class NativeFuzzTest {

    private static final ClientMessage.Builder FULL = ClientMessages.register(
            "orders",
            instance("10.0.0.1", 80)
                    .setCluster("east")
                    .setWeight(3)
                    .setEnabled(true)
                    .setHealthy(true)
                    .setEphemeral(true)
                    .putMetadata("preserved.heart.beat.timeout", "20000"),
            instance("10.0.0.2", 65_535));

    private static final List<byte[]> GOOD = List.of(
            bytes(FULL),
            bytes(ClientMessages.register("orders", instance("10.0.0.1", 80))),
            bytes(ClientMessages.deregister("orders", key("10.0.0.1", 80))),
            bytes(ClientMessages.deregister("orders")),
            bytes(ClientMessages.subscribe("orders")),
            bytes(ClientMessages.unsubscribe("orders")),
            bytes(ClientMessages.query("orders")),
            bytes(ClientMessages.heartbeat()),
            bytes(ClientMessages.hello(CLIENT_KIND_CONNECTION)));

    private static byte[] bytes(ClientMessage.Builder message) {
        return message.setRequestId(300).build().toByteArray();
    }

    @Test
    void anyBytesAreDecodedOrMalformed() {
        Property.check(1_000, values -> {
            byte[] bytes = Mutations.any(values, 300, GOOD);
            InboundMessage message =
                    new InboundMarshaller(NativeWireServer.MAX_MESSAGE_BYTES).parse(new ByteArrayInputStream(bytes));
            assertThat(message)
                    .isInstanceOfAny(
                            InboundMessage.Decoded.class,
                            InboundMessage.RegisterFields.class,
                            InboundMessage.Malformed.class);
            values.count("decoded", !(message instanceof InboundMessage.Malformed), 15);
            assertThat(new InboundMarshaller(10).parse(new ByteArrayInputStream(bytes)))
                    .isInstanceOfAny(
                            InboundMessage.Decoded.class,
                            InboundMessage.RegisterFields.class,
                            InboundMessage.Malformed.class);
        });
    }

    @Test
    void eachMessageIsAnsweredOnceAndARefusedOneChangesNothing() {
        Property.check(100, NativeFuzzTest::converse);
    }

    private static void converse(Generator values) {
        boolean heartbeats = values.show(values.nextBoolean());
        ClientKind kind = heartbeats ? CLIENT_KIND_IP_PORT : CLIENT_KIND_CONNECTION;
        List<byte[]> messages = values.list(1, 12, () -> Mutations.any(values, 300, GOOD));
        TestNode node;
        try (NativeWireServer wire = new NativeWireServer()) {
            node = wire.node();
            RawStream stream = wire.connectsRaw();
            stream.send(bytes(ClientMessages.hello(kind)));
            for (byte[] message : messages) {
                String before = state(node);
                int answered = stream.replies().size();
                stream.send(message);
                assertThat(stream.replies()).hasSize(answered + 1);
                Reply reply = stream.replies().get(answered);
                boolean isAccepted = reply.getCode() == Reply.Code.CODE_OK;
                if (!isAccepted) {
                    assertThat(state(node)).as("state after %s", reply).isEqualTo(before);
                }
                assertThat(reply.getCode()).isNotEqualTo(Reply.Code.CODE_INTERNAL);
                values.count("accepted", isAccepted, 1);
            }
            stream.send(bytes(ClientMessages.heartbeat()));
            assertThat(stream.replies()).hasSize(messages.size() + 2);
        }
        // The metadata of an instance may set timeouts of up to 12 digits.
        node.registry().shards().forEach(shard -> node.advance(60_000));
        assertThat(node.fanouts().subscriptionCount()).isZero();
        if (!heartbeats) {
            assertThat(state(node)).isEqualTo("0 claims, 0 services, 0 clients, 0 subscriptions");
        }
    }

    private static String state(TestNode node) {
        return node.registry().stats().claims() + " claims, "
                + node.registry().stats().heldServices() + " services, "
                + node.clients().count() + " clients, "
                + node.fanouts().subscriptionCount() + " subscriptions";
    }
}
