// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Receipt;
import io.roster.proto.v1.ReceiptRequest;
import io.roster.proto.v1.ServiceRef;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Confirms the lists of one session, each when the listeners of its service have it. Loop only. */
final class ListReceipts {
    /** After this time, the server learns that the client is alive and only waits for a listener. */
    private static final long DELAYED_MS = 200;

    private final EventLoop loop;
    private final Session session;
    private final Function<ServiceRef, CompletableFuture<Void>> deliveries;

    /** The newest request for each service that is waiting for its listeners. Its receipt covers the earlier ones. */
    private final Map<ServiceRef, Long> newest = new HashMap<>();

    /** @param deliveries completes, on any thread, when the listeners of a service have its present lists */
    ListReceipts(EventLoop loop, Session session, Function<ServiceRef, CompletableFuture<Void>> deliveries) {
        this.loop = loop;
        this.session = session;
        this.deliveries = deliveries;
    }

    void onRequest(ReceiptRequest request) {
        Receipt.Builder receipt = Receipt.newBuilder().setNumber(request.getNumber());
        if (newest.put(request.getService(), request.getNumber()) == null) {
            confirmAfterListeners(request.getService());
        } else {
            session.confirm(receipt.setService(request.getService()).setDelayed(true));
        }
    }

    private void confirmAfterListeners(ServiceRef service) {
        long number = newest.getOrDefault(service, 0L);
        Receipt receipt =
                Receipt.newBuilder().setNumber(number).setService(service).build();
        EventLoop.Timer delayed = loop.schedule(
                DELAYED_MS, () -> session.confirm(receipt.toBuilder().setDelayed(true)));
        var unused = deliveries
                .apply(service)
                .thenRunAsync(
                        () -> {
                            delayed.cancel();
                            session.confirm(receipt.toBuilder());
                            if (!newest.remove(service, number)) {
                                confirmAfterListeners(service);
                            }
                        },
                        loop::execute);
    }
}
