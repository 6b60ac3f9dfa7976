// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.spring.internal.setup.Responses;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last pushed lists of services. The first lookup of a service subscribes to it. Thread: any. */
public final class ServiceLists {

    private static final Logger log = LoggerFactory.getLogger(ServiceLists.class);

    private final RosterClient client;
    private final RosterProperties properties;
    private final Map<String, Subscription> subscriptions = new ConcurrentHashMap<>();
    private final AtomicLong changes = new AtomicLong();
    private final AtomicLong instanceChanges = new AtomicLong();

    public ServiceLists(RosterClient client, RosterProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    /** Complete at once, except at the first lookup. If that fails, the next one subscribes again. */
    CompletableFuture<Instances> instances(String service) {
        return subscriptions.computeIfAbsent(service, Subscription::new).instances();
    }

    /** Whether a lookup has failed and the client is still not connected, so that the next one would wait in vain. */
    boolean isUnreachable(String service) {
        Subscription known = subscriptions.get(service);
        return known != null && known.hasFailed && client.serverStatus().state() != ServerStatus.State.CONNECTED;
    }

    /** The subscribed services that have healthy instances. */
    Stream<String> available() {
        return subscriptions.values().stream().filter(Subscription::isAvailable).map(each -> each.service.name());
    }

    /** Grows when a service gets its first healthy instance or loses its last, and when a lookup is worth repeating. */
    long changes() {
        return changes.get();
    }

    /** Grows with every other change of the healthy instances. */
    long instanceChanges() {
        return instanceChanges.get();
    }

    /** Ends the subscription of a service that is gone: a gateway looks up every service that ever exists. */
    void forget(String service) {
        Subscription known = subscriptions.get(service);
        if (known != null && known.pushed != null && !known.isAvailable() && subscriptions.remove(service, known)) {
            var unused = client.unsubscribeAsync(known.service, known.view, known);
        }
    }

    /** The list of one service. The monitor guards the attempt to subscribe. */
    private final class Subscription implements ServiceListener {

        private final ServiceName service;
        private final View view;
        private @Nullable CompletableFuture<Instances> attempt;
        private volatile @Nullable Instances pushed;
        private volatile boolean hasFailed;

        Subscription(String name) {
            service = ServiceName.of(properties.group(), name);
            view = properties.viewOf(name);
        }

        CompletableFuture<Instances> instances() {
            Instances known = pushed;
            // A copy, because one caller's cancellation must not reach the others.
            return known == null ? subscribe().copy() : CompletableFuture.completedFuture(known);
        }

        boolean isAvailable() {
            Instances known = pushed;
            return known != null && !known.all().isEmpty();
        }

        @Override
        public void onChange(ServiceEvent event) {
            Instances previous = pushed;
            boolean wasAvailable = isAvailable();
            Instances next = Instances.of(service.name(), event.instances().select(true));
            CompletableFuture<Instances> awaited;
            synchronized (this) {
                pushed = next;
                awaited = attempt;
            }
            hasFailed = false;
            if (wasAvailable != isAvailable()) {
                changes.incrementAndGet();
            } else if (wasAvailable && !next.equals(previous)) {
                instanceChanges.incrementAndGet();
            }
            Objects.requireNonNull(awaited).complete(next);
        }

        private synchronized CompletableFuture<Instances> subscribe() {
            if (pushed != null) {
                return CompletableFuture.completedFuture(pushed);
            }
            if (attempt != null && !attempt.isDone()) {
                return attempt;
            }
            CompletableFuture<Instances> first = new CompletableFuture<>();
            attempt = first;
            var unused = client.subscribeAsync(service, view, this)
                    // The list may follow the response, which may itself take the whole timeout.
                    .thenCompose(subscribed ->
                            first.orTimeout(properties.timeoutOrDefault().toMillis(), TimeUnit.MILLISECONDS))
                    .whenComplete((list, failure) -> {
                        if (failure != null) {
                            onFailure(failure);
                            first.completeExceptionally(failure);
                        }
                    });
            return first;
        }

        private void onFailure(Throwable failure) {
            if (!hasFailed) {
                log.warn("cannot get the instances of {} from Roster: {}", service, failure.getMessage());
            }
            hasFailed = true;
            if (Responses.isTimeout(failure)) {
                changes.incrementAndGet();
            }
        }
    }
}
