// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.roster.server.transport.grpc.OutboundMarshaller;

/**
 * The server's view of a method with one request and a stream of responses. gRPC keeps such a request until the client
 * half-closes, and it counts as a waiting request until the call ends. In a bidirectional stream, which is the same on
 * the wire, gRPC delivers it at once. Thread: any.
 */
public final class WatchMethod {

    private WatchMethod() {}

    /** Converts a generated method. Its handler must reject a second request. */
    public static <Q> MethodDescriptor<Q, Object> of(MethodDescriptor<Q, ? extends Message> generated) {
        return OutboundMarshaller.of(generated).toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
    }
}
