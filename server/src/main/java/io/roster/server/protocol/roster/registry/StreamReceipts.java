// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.ReceiptRequest;
import io.roster.proto.v1.ServerMessage;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Receipts;
import io.roster.server.transport.grpc.GrpcOutboundStream;

/**
 * Asks the client of a stream to confirm the lists that it was sent. Messages keep their order, so a receipt is about
 * everything that was sent before its request. Confined to the stream's loop.
 */
final class StreamReceipts implements Receipts {

    private final GrpcOutboundStream out;
    private long requested;
    private long received;

    StreamReceipts(GrpcOutboundStream out) {
        this.out = out;
    }

    @Override
    public Receipts.Receipt forLast(ServiceName service, View view) {
        long number = ++requested;
        out.send(ServerMessage.newBuilder()
                .setReceiptRequest(ReceiptRequest.newBuilder().setNumber(number))
                .build());
        return () -> received >= number;
    }

    @Override
    public boolean isUnasked() {
        return false;
    }

    /**
     * The client has answered.
     *
     * @throws RegistryException INVALID_ARGUMENT if there was no such request
     */
    void onReceipt(long number) {
        if (number < 1 || number > requested) {
            throw RegistryException.invalid("number", Long.toUnsignedString(number), "the number of a ReceiptRequest");
        }
        received = Math.max(received, number);
    }
}
