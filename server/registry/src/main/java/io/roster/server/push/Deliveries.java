// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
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

    /** Those of all loops together. Each takes 60 bytes, and keeps the ID of an ended client. */
    static final int MAX = 40_000;

    /** An ended subscription takes about five times the memory of a delivery. */
    private static final int DELIVERIES_PER_PERIOD = 5;

    private final int max;

    /** The oldest first. */
    private final Queue<ListDelivery> all = new ArrayDeque<>();

    /** The time of the last one that was forgotten. */
    private long forgottenMs;

    private final Queue<SubscriptionPeriod> ended = new ArrayDeque<>();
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

    Deliveries(int max) {
        this.max = max;
    }

    void add(ListDelivery delivery) {
        if (all.size() == max) {
            ListDelivery oldest = all.remove();
            oldest.earlier = null;
            forgottenMs = oldest.sentMs;
        }
        all.add(delivery);
    }

    void end(SubscriptionState subscription, long nowMs) {
        if (ended.size() > max / DELIVERIES_PER_PERIOD) {
            endForgottenMs = ended.remove().untilMs();
        }
        ended.add(SubscriptionPeriod.of(subscription, nowMs));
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
