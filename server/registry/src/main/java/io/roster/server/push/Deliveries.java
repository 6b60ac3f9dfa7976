// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * When the subscribers of one push loop were sent the last lists that took instances out of traffic, and when they confirmed them.
 * Also the subscriptions that have ended last. Confined to the loop.
 */
public final class Deliveries {

    /** Those of all loops together. Each keeps the name of its service and the ID of its client. */
    private static final int MAX_DELIVERIES = 40_000;

    private static final int DELIVERY_BYTES = 200;

    /** The ended subscriptions of all loops together. */
    private static final int MAX_PERIODS = 8_000;

    private static final int PERIOD_BYTES = 400;

    private final TableSize deliveriesSize;
    private final TableSize periodsSize;

    /** The oldest first. */
    private final Queue<ListDelivery> all = new ArrayDeque<>();

    private long allBytes;

    /** The time of the last one that was forgotten. */
    private long forgottenMs;

    private final Queue<SubscriptionPeriod> ended = new ArrayDeque<>();
    private long endedBytes;
    private long endForgottenMs;

    /**
     * One delivery. The times are those of the wall clock.
     *
     * @param confirmedMs 0 if the client has not confirmed the list
     * @param isAwaited whether a confirmation is still expected
     */
    public record Sent(
            ServiceName service, String clientId, long revision, long sentMs, long confirmedMs, boolean isAwaited) {}

    /** What is known of a service: all deliveries after {@code sentSinceMs}, and all periods after {@code periodsSinceMs}. */
    public record OfService(List<Sent> sent, long sentSinceMs, List<SubscriptionPeriod> periods, long periodsSinceMs) {}

    /** Creates the table of one of so many loops. */
    Deliveries(int loops) {
        this.deliveriesSize = TableSize.of(MAX_DELIVERIES / loops, DELIVERY_BYTES);
        this.periodsSize = TableSize.of(MAX_PERIODS / loops, PERIOD_BYTES);
    }

    void add(ListDelivery delivery) {
        all.add(delivery);
        allBytes += deliveriesSize.bytesOf(delivery.length);
        while (allBytes > deliveriesSize.maxBytes()) {
            ListDelivery oldest = all.remove();
            allBytes -= deliveriesSize.bytesOf(oldest.length);
            oldest.earlier = null;
            forgottenMs = oldest.sentMs;
        }
    }

    void end(SubscriptionState subscription, long nowMs) {
        SubscriptionPeriod period = SubscriptionPeriod.of(subscription, nowMs);
        ended.add(period);
        endedBytes += periodsSize.bytesOf(period.length());
        while (endedBytes > periodsSize.maxBytes()) {
            SubscriptionPeriod oldest = ended.remove();
            endedBytes -= periodsSize.bytesOf(oldest.length());
            endForgottenMs = oldest.untilMs();
        }
    }

    OfService of(Set<ServiceName> services, Stream<SubscriptionState> present) {
        return new OfService(
                all.stream()
                        .filter(each -> services.contains(each.service))
                        .map(each -> new Sent(
                                each.service,
                                each.clientId,
                                each.revision,
                                each.sentMs,
                                each.confirmedAfterMs < 0 ? 0 : each.sentMs + each.confirmedAfterMs,
                                each.receipt != null))
                        .toList(),
                forgottenMs,
                Stream.concat(
                                ended.stream().filter(each -> services.contains(each.service())),
                                present.map(each -> SubscriptionPeriod.of(each, SubscriptionPeriod.NOT_YET)))
                        .toList(),
                endForgottenMs);
    }
}
