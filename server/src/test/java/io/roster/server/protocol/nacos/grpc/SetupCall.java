// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The client side of the stream that sets up a Nacos connection. The test decides whether the client reads. */
final class SetupCall extends ClientCall.Listener<Payload> {

    private final ClientCall<Payload, Payload> call;
    private final List<String> received = new ArrayList<>();
    private boolean isReading = true;

    /** Whether a message may arrive that was requested before the client stopped reading. */
    private boolean isRequested;

    private @Nullable Status status;

    SetupCall(ManagedChannel channel) {
        call = channel.newCall(BiRequestStreamGrpc.getRequestBiStreamMethod(), CallOptions.DEFAULT);
        call.start(this, new Metadata());
        request();
    }

    private void request() {
        if (isReading && !isRequested) {
            isRequested = true;
            call.request(1);
        }
    }

    void send(Payload message) {
        call.sendMessage(message);
    }

    /** The client stops reading. It still receives one message, which it has requested before. */
    void stopReading() {
        isReading = false;
    }

    /** The client reads again. */
    void resumeReading() {
        isReading = true;
        request();
    }

    /** Closes the stream in order. */
    void halfCloses() {
        call.halfClose();
    }

    /** Breaks the stream. */
    void breaks() {
        call.cancel("the test breaks the stream", null);
    }

    /** The messages since the last call, each as {@code type json}. */
    List<String> received() {
        List<String> messages = List.copyOf(received);
        received.clear();
        return messages;
    }

    /** The status with which the server has closed the stream, or null. */
    @Nullable
    Status status() {
        return status;
    }

    @Override
    public void onMessage(Payload message) {
        isRequested = false;
        received.add(NacosPayloads.text(message));
        request();
    }

    @Override
    public void onClose(Status closed, Metadata trailers) {
        status = closed;
    }
}
