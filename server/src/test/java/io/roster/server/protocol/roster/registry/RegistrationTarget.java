// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.v1.ClientMessage;
import io.roster.server.fuzz.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.util.List;

/** A message of a stream is read exactly as protobuf reads it, or is malformed for both. */
public final class RegistrationTarget implements FuzzTarget {

    @Override
    public List<byte[]> seeds() {
        ClientMessage.Builder message = ClientMessage.newBuilder().setRequestId(7);
        message.getRegisterBuilder()
                .getServiceBuilder()
                .setNamespace("shop")
                .setGroup("g")
                .setName("订单");
        message.getRegisterBuilder().addInstancesBuilder().setIp("10.0.0.1").setPort(80);
        byte[] plain = message.build().toByteArray();
        message.getRegisterBuilder()
                .setAckLevelValue(1)
                .setRepeated(true)
                .setRequestKey(9)
                .addInstancesBuilder()
                .setIp("::1")
                .setPort(8080)
                .setCluster("east")
                .setWeight(0.5)
                .setEnabled(false)
                .setHealthy(false)
                .setEphemeral(false)
                .putMetadata("a", "1")
                .putMetadata("b", "")
                .putMetadata("", "3");
        return List.of(plain, message.build().toByteArray());
    }

    @Override
    public void check(byte[] input) {
        InboundMessage read = new InboundMarshaller(1 << 20).parse(new ByteArrayInputStream(input));
        try {
            assertThat(read).isEqualTo(InboundMessage.of(ClientMessage.parseFrom(input)));
        } catch (InvalidProtocolBufferException malformed) {
            assertThat(read).isInstanceOf(InboundMessage.Malformed.class);
        }
    }
}
