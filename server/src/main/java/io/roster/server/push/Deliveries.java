// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * When the subscribers of one push loop were sent the last lists that took instances out of traffic, and when they confirmed them.
 * Confined to the loop.
 */
public final class Deliveries {

    /** Those of all loops together. Each takes 60 bytes, and keeps the address and the application of an ended client. */
    static final int MAX = 40_000;

    private final int max;

    /** The oldest first. */
    private final Queue<Delivery> all = new ArrayDeque<>();

    /** The time of the last one that was forgotten. */
    private long forgottenMs;

    /**
     * One delivery. The times are those of the wall clock.
     *
     * @param address that of the client, {@code ip:port}
     * @param confirmedMs 0 if the client has not confirmed the list
     * @param isAwaited whether a confirmation is still expected
     */
    public record Sent(String address, String app, long revision, long sentMs, long confirmedMs, boolean isAwaited) {}

    /** The deliveries of a service. All are known that came after {@code knownSinceMs}. */
    public record OfService(ServiceName service, List<Sent> sent, long knownSinceMs) {}

    Deliveries(int max) {
        this.max = max;
    }

    void add(Delivery delivery) {
        if (all.size() == max) {
            Delivery oldest = all.remove();
            oldest.earlier = null;
            forgottenMs = oldest.sentMs;
        }
        all.add(delivery);
    }

    OfService of(ServiceName service) {
        return new OfService(
                service,
                all.stream()
                        .filter(each -> each.service.equals(service))
                        .map(each -> new Sent(
                                each.address,
                                each.app,
                                each.revision,
                                each.sentMs,
                                each.confirmedAfterMs < 0 ? 0 : each.sentMs + each.confirmedAfterMs,
                                each.receipt != null))
                        .toList(),
                forgottenMs);
    }
}
