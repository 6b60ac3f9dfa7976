// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.common.collect.MapMaker;
import io.roster.proto.v1.ReceiptRequest;
import io.roster.proto.v1.ServerMessage;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Receipts;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Asks the client of a stream to confirm the lists that it was sent. Messages keep their order, so a receipt is about
 * all lists that were sent before its request, or about those of the service that it names.
 * Confined to the stream's loop.
 */
final class StreamReceipts implements Receipts {

    private final GrpcOutboundStream out;
    private long requested;
    private long received;

    /** An entry lives as long as one of its receipts is awaited. Null until the first request. */
    private @Nullable Map<ServiceName, OfService> services;

    /** What the client has said about one service. */
    private static final class OfService {
        long received;
        boolean isDelayed;
    }

    StreamReceipts(GrpcOutboundStream out) {
        this.out = out;
    }

    @Override
    public Receipts.Receipt forLast(ServiceName service, View view) {
        long number = ++requested;
        out.send(ServerMessage.newBuilder()
                .setReceiptRequest(ReceiptRequest.newBuilder().setNumber(number).setService(NativeEncoder.ref(service)))
                .build());
        if (services == null) {
            services = new MapMaker().concurrencyLevel(1).weakValues().makeMap();
        }
        OfService ofService = services.computeIfAbsent(service, first -> new OfService());
        return new Receipts.Receipt() {
            @Override
            public boolean isReceived() {
                return Math.max(received, ofService.received) >= number;
            }

            @Override
            public boolean isDelayed() {
                return ofService.isDelayed;
            }
        };
    }

    @Override
    public boolean isUnasked() {
        return false;
    }

    /**
     * The client has confirmed the lists of all services.
     *
     * @throws RegistryException INVALID_ARGUMENT if there was no such request
     */
    void onReceipt(long number) {
        checkRequested(number);
        received = Math.max(received, number);
    }

    /** The same for one service, unless the client says that this is delayed. */
    void onReceipt(long number, ServiceName service, boolean isDelayed) {
        checkRequested(number);
        OfService ofService = services == null ? null : services.get(service);
        if (ofService != null) {
            ofService.isDelayed = isDelayed;
            if (!isDelayed) {
                ofService.received = Math.max(ofService.received, number);
            }
        }
    }

    private void checkRequested(long number) {
        if (number < 1 || number > requested) {
            throw RegistryException.invalid("number", Long.toUnsignedString(number), "the number of a ReceiptRequest");
        }
    }
}
