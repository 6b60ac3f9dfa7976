// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.collect.Lists;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.PushListener;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.WireProtocol;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Changes one service with many subscribers. The next change follows when all subscribers have received the last one, or later
 * with a fixed rate.
 */
final class FanoutWorkload implements Workload {

    /** The instances in all first lists that are on their way. A server refuses requests if too many answers are unread. */
    private static final int LISTED_AT_ONCE = 100_000;

    private static final int VIEWS = 20;

    private final boolean hasViews;

    /**
     * @param hasViews whether the subscribers have 20 views by metadata. Each prefers metadata that no instance has, which
     *     costs most: the server searches the list for it, and then sends each change to all of them.
     */
    FanoutWorkload(boolean hasViews) {
        this.hasViews = hasViews;
    }

    @Override
    public String name() {
        return hasViews ? "fanout-views" : "fanout";
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return hasViews ? wire instanceof NativeProtocol : wire.hasPushes();
    }

    @Override
    public boolean hasCeiling() {
        return !hasViews;
    }

    @Override
    public int listLength(Plan plan) {
        return plan.instances(100);
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        ClientGroup group = server.newClientGroup();
        BenchClient publisher = InitialInstances.register(group, 1, plan.instances(100));
        ClientGroup subscribing = server.newSubscriberGroup(group, plan.share(1));
        List<BenchClient> subscribers = subscribing.connect(plan.subscribers(1_000), Lifetime.CONNECTION);
        for (List<BenchClient> some : Lists.partition(subscribers, Math.max(1, LISTED_AT_ONCE / plan.instances(100)))) {
            subscribe(subscribing, some);
        }
        QuietPeriod.await();
        return new FanoutTrial(server, group, subscribing, publisher, subscribers, plan.rate(0), plan.seconds(2));
    }

    private void subscribe(ClientGroup group, List<BenchClient> subscribers) {
        CountDownLatch listed = new CountDownLatch(subscribers.size());
        for (int i = 0; i < subscribers.size(); i++) {
            BenchClient subscriber = subscribers.get(i);
            subscriber.setPushListener((client, message) -> {
                // A long list has several parts.
                client.setPushListener(PushListener.NONE);
                listed.countDown();
            });
            byte[] request = hasViews
                    ? NativeProtocol.subscribePreferring(Names.service(0), "canary-" + i % VIEWS)
                    : group.wire().subscribe(Names.service(0));
            group.request(subscriber, request, () -> {});
        }
        group.await(listed, "the first lists");
    }
}
