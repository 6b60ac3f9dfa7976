// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.server.transport.StaleReads;

/**
 * A unary call that can say that its result may be stale. The trailers say it also of errors such as NOT_FOUND, and
 * the field {@code may_be_stale} says it in the responses that have one. Thread: as the call.
 */
public final class StaleMarker<Q, R> extends SimpleForwardingServerCall<Q, R> {

    private volatile boolean isMarked;
    private volatile boolean isConfirmed;

    public StaleMarker(ServerCall<Q, R> call) {
        super(call);
    }

    public void markIf(boolean mayBeStale) {
        isMarked = mayBeStale;
    }

    /** A quorum has confirmed the data. A command that has asked for that checks the trailer. */
    void confirm() {
        isConfirmed = true;
    }

    @Override
    public void sendMessage(R response) {
        super.sendMessage(isMarked ? withField(response) : response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (isMarked || isConfirmed) {
            trailers.put(StaleReads.TRAILER, Boolean.toString(isMarked));
        }
        super.close(status, trailers);
    }

    @SuppressWarnings("unchecked") // A builder builds the type that it was made of.
    private R withField(R response) {
        if (!(response instanceof Message message)) {
            return response;
        }
        FieldDescriptor field = message.getDescriptorForType().findFieldByName("may_be_stale");
        return field == null
                ? response
                : (R) message.toBuilder().setField(field, true).build();
    }
}
