// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;

/** The {@link Fanout} of each push loop. Thread: any. */
public final class Fanouts {

    private final List<Fanout> all;
    private final LostSubscribers lost = new LostSubscribers();
    private final AtomicInteger next = new AtomicInteger();
    private final LongAdder rejectedPolls = new LongAdder();

    /** Creates a fanout for each loop. */
    public Fanouts(Registry registry, List<? extends EventLoop> loops) {
        this.all = loops.stream()
                .map(loop -> new Fanout(registry, loop, lost, new Deliveries(loops.size())))
                .toList();
    }

    public List<Fanout> all() {
        return all;
    }

    LostSubscribers lost() {
        return lost;
    }

    /**
     * The fanout of the loop that the caller runs on, so that its stream is written from its own thread; else the next
     * one.
     */
    public Fanout here() {
        for (Fanout fanout : all) {
            if (fanout.loop().inLoop()) {
                return fanout;
            }
        }
        return all.get(Math.floorMod(next.getAndIncrement(), all.size()));
    }

    /** Crash detection has shown that the process of a lost client has ended, so it uses no list any more. */
    public void onCrashed(Client client) {
        lost.onCrashed(client);
    }

    /** Stops all pushes, because the server is stopping. */
    public void mute() {
        all.forEach(Fanout::mute);
    }

    /** Sends the full lists to the subscribers that have kept lists from an earlier run. */
    public void onListsComplete() {
        all.forEach(Fanout::onListsComplete);
    }

    /** Tells such subscribers that an instance was deregistered which this server had not listed. */
    public void onUnlistedRemoval(ServiceName service) {
        all.forEach(fanout -> fanout.onUnlistedRemoval(service));
    }

    /** All subscriptions to a service. */
    public CompletableFuture<List<SubscriptionView>> subscriptionsTo(ServiceName service) {
        return EventLoop.gather(all, Fanout::loop, fanout -> fanout.subscriptionsTo(service));
    }

    /** The remembered deliveries and subscriptions of a service in some namespaces, of each loop. */
    public CompletableFuture<List<Deliveries.OfService>> deliveries(Set<ServiceName> services) {
        return EventLoop.gather(
                all,
                Fanout::loop,
                fanout -> List.of(fanout.deliveries()
                        .of(services, services.stream().flatMap(each -> fanout.subscriptions(each).stream()))));
    }

    /**
     * The services with a subscriber whose list has no healthy instance that takes calls, sorted, except those
     * of {@link Registry#isUnregisteredDubboInterface}. It looks at every subscribed service, so an event loop must not
     * call it.
     */
    public List<ServiceName> unavailableServices() {
        return all.stream()
                .flatMap(Fanout::unavailableServices)
                .distinct()
                .sorted()
                .toList();
    }

    /** Callers may have other zones now. */
    public void updateZones() {
        all.forEach(Fanout::updateZones);
    }

    /** At least one subscription of each client that has any in a namespace. */
    public CompletableFuture<List<SubscriptionView>> subscribersIn(String namespace) {
        return EventLoop.gather(all, Fanout::loop, fanout -> fanout.subscribersIn(namespace));
    }

    /** The subscriptions that pass a filter. The loops call it at the same time, in slices. */
    public CompletableFuture<List<SubscriptionView>> subscriptions(BiPredicate<Client, ServiceName> filter) {
        return EventLoop.concatenate(
                all.stream().map(fanout -> fanout.select(filter)).toList());
    }

    /** All subscriptions of a client. */
    public CompletableFuture<List<SubscriptionView>> subscriptionsOf(Client client) {
        return EventLoop.gather(all, Fanout::loop, fanout -> fanout.subscriptionsOf(client));
    }

    /** How many streams have a slow consumer now: lists wait for them, because their clients do not read. */
    public int slowConsumers() {
        return all.stream().mapToInt(fanout -> fanout.slowConsumers().count()).sum();
    }

    /** How many streams were ended for a slow consumer, since the start. */
    public long slowConsumersDisconnected() {
        return all.stream()
                .mapToLong(fanout -> fanout.slowConsumers().disconnected())
                .sum();
    }

    /** Counts the polls of Nacos 1.x clients that got no subscription because of a limit. */
    public LongAdder rejectedPolls() {
        return rejectedPolls;
    }

    /** How many subscriptions all streams have. */
    public long subscriptionCount() {
        return all.stream().mapToLong(Fanout::subscriptionCount).sum();
    }
}
