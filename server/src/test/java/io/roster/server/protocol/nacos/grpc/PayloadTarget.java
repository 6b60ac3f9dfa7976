// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.nacos.Payload;
import io.roster.server.fuzz.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.util.List;

/** The envelope of a Nacos request has the type, address and body that protobuf reads. */
public final class PayloadTarget implements FuzzTarget {

    private static final int MAX_BYTES = 200;

    @Override
    public List<byte[]> seeds() {
        Payload.Builder payload = Payload.newBuilder();
        payload.getMetadataBuilder()
                .setType("InstanceRequest")
                .setClientIp("10.0.0.1")
                .putHeaders("app", "shop")
                .putHeaders("accessToken", "secret");
        payload.getBodyBuilder().setTypeUrl("json").setValue(ByteString.copyFromUtf8("{}"));
        byte[] small = payload.build().toByteArray();
        payload.getBodyBuilder().setValue(ByteString.copyFromUtf8(" ".repeat(MAX_BYTES)));
        return List.of(small, payload.build().toByteArray());
    }

    @Override
    public void check(byte[] input) {
        InboundPayload read = new PayloadMarshaller(MAX_BYTES).parse(new ByteArrayInputStream(input));
        assertThat(read.isTooLong()).isEqualTo(input.length > MAX_BYTES);
        Payload expected;
        try {
            expected = Payload.parseFrom(input);
        } catch (InvalidProtocolBufferException malformed) {
            // The fault may be in a part that the server skips.
            return;
        }
        if (!read.isTooLong()) {
            assertThat(read.type()).isEqualTo(expected.getMetadata().getType());
            assertThat(read.clientIp()).isEqualTo(expected.getMetadata().getClientIp());
            assertThat(read.body()).isEqualTo(expected.getBody().getValue().toByteArray());
        }
    }
}
