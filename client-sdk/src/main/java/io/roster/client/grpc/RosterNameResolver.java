// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.Attributes;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceListener;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a channel up to date about the instances of a service. The synchronization context of the channel owns all state. If the
 * registry cannot be reached, the channel keeps the last known instances; if there are none yet, gRPC asks again after growing
 * delays.
 */
final class RosterNameResolver extends NameResolver {
    private static final Logger log = LoggerFactory.getLogger(RosterNameResolver.class);

    /**
     * The time between lookups of host names. A refresh may get the old address from the JVM's cache, and no policy asks for a
     * name that was left out. That cache answers most of these lookups.
     */
    private static final long LOOKUP_INTERVAL_MS = 5_000;

    /** How long a listener waits for a channel whose synchronization context is busy. */
    private static final long DELIVERY_TIMEOUT_MS = 1_000;

    private final RosterClient client;
    private final URI uri;
    private final SynchronizationContext context;
    private final Executor lookups;
    private final ScheduledExecutorService timers;
    private final ServiceConfigs configs;
    private final ServiceListener changes = this::onChange;

    /** Set by {@link #start}, and not afterwards. */
    private volatile @Nullable Listener2 channel;

    private @Nullable Target target;
    private ResolvedInstances latest = ResolvedInstances.NONE;
    private SynchronizationContext.@Nullable ScheduledHandle nextLookup;
    private boolean isLookingUp;
    private boolean isSubscribing;
    private boolean isSubscribed;
    private boolean hasEnded;

    RosterNameResolver(RosterClient client, URI uri, Args args) {
        this.client = client;
        this.uri = uri;
        this.context = args.getSynchronizationContext();
        this.lookups = Objects.requireNonNull(args.getOffloadExecutor());
        this.timers = args.getScheduledExecutorService();
        this.configs = new ServiceConfigs(args.getServiceConfigParser());
    }

    /** The name that the certificates of the instances must have, unless the channel sets another one. */
    @Override
    public String getServiceAuthority() {
        String path = uri.getRawPath();
        return path == null || path.length() < 2 ? RosterNameResolverProvider.SCHEME : path.substring(1);
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        refresh();
    }

    /** The registry pushes changes, so only host names and a failed subscription need it. */
    @Override
    public void refresh() {
        lookUpAgain();
        subscribe();
    }

    private void subscribe() {
        Listener2 listener = channel;
        if (isSubscribing || isSubscribed || hasEnded || listener == null) {
            return;
        }
        Target wanted;
        try {
            wanted = Target.of(uri);
        } catch (IllegalArgumentException malformed) {
            listener.onError(Status.UNAVAILABLE.withDescription(malformed.getMessage()));
            return;
        }
        target = wanted;
        isSubscribing = true;
        var unused = client.subscribeAsync(wanted.service(), wanted.view(), changes)
                .whenComplete((nothing, failure) -> context.execute(() -> subscribed(wanted, listener, failure)));
    }

    private void subscribed(Target wanted, Listener2 listener, @Nullable Throwable failure) {
        isSubscribing = false;
        isSubscribed = failure == null;
        if (isSubscribed && hasEnded) {
            unsubscribe(wanted);
        } else if (failure != null && !hasEnded) {
            listener.onError(status(failure).augmentDescription(uri.toString()));
        }
    }

    private static Status status(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        Status status = Status.UNAVAILABLE;
        if (cause instanceof RosterException refusal) {
            status = switch (refusal.code()) {
                case PERMISSION_DENIED -> Status.PERMISSION_DENIED;
                case UNAUTHENTICATED -> Status.UNAUTHENTICATED;
                default -> Status.UNAVAILABLE;
            };
        }
        return status.withDescription(cause.getMessage()).withCause(cause);
    }

    /** Runs on a thread for listeners, so it may block. When it returns, the list counts as received by this consumer. */
    private void onChange(ServiceEvent event) {
        ResolvedInstances found = ResolvedInstances.of(event.instances().stream()
                .filter(instance -> instance.weight() > 0)
                .toList());
        CountDownLatch delivered = new CountDownLatch(1);
        context.execute(() -> {
            publish(found.after(latest));
            scheduleLookup();
            // The policy may have queued its new picker.
            context.execute(delivered::countDown);
        });
        try {
            if (!delivered.await(DELIVERY_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                log.debug("the channel to {} is busy, and gets its new list later", uri);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void lookUpAgain() {
        if (isLookingUp || hasEnded || !latest.hasNames()) {
            return;
        }
        isLookingUp = true;
        ResolvedInstances former = latest;
        lookups.execute(() -> {
            ResolvedInstances found = ResolvedInstances.of(former.instances()).after(former);
            context.execute(() -> {
                isLookingUp = false;
                // A list that has arrived meanwhile is newer.
                if (latest.equals(former) && !found.equals(former)) {
                    publish(found);
                }
                scheduleLookup();
            });
        });
    }

    private void scheduleLookup() {
        if (!hasEnded && latest.hasNames() && (nextLookup == null || !nextLookup.isPending())) {
            nextLookup = context.schedule(this::lookUpAgain, LOOKUP_INTERVAL_MS, TimeUnit.MILLISECONDS, timers);
        }
    }

    private void publish(ResolvedInstances next) {
        Listener2 listener = channel;
        Target wanted = target;
        if (hasEnded || listener == null || wanted == null) {
            return;
        }
        List<String> unknown = next.unknownHosts();
        Attributes.Builder attributes = Attributes.newBuilder();
        if (!wanted.preferredCluster().isEmpty()) {
            attributes.set(WeightedLoadBalancer.PREFERRED_CLUSTER, wanted.preferredCluster());
        }
        if (!wanted.view().clusters().isEmpty()
                || (!wanted.view().metadata().isEmpty() && !wanted.view().prefersMetadata())) {
            attributes.set(WeightedLoadBalancer.WHY_EMPTY, "no instance of the service matches " + uri);
        }
        if (!unknown.isEmpty()) {
            attributes.set(WeightedLoadBalancer.WHY_EMPTY, "cannot resolve the host name " + unknown.get(0));
            if (!unknown.equals(latest.unknownHosts())) {
                log.warn("{} leaves out instances until their host names resolve: {}", uri, unknown);
            }
        }
        latest = next;
        Status unused = listener.onResult2(ResolutionResult.newBuilder()
                .setAddressesOrError(StatusOr.fromValue(next.groups()))
                .setAttributes(attributes.build())
                .setServiceConfig(configs.of(next.instances(), wanted.preferredCluster()))
                .build());
    }

    @Override
    public void shutdown() {
        hasEnded = true;
        if (nextLookup != null) {
            nextLookup.cancel();
        }
        Target wanted = target;
        if (isSubscribed && wanted != null) {
            unsubscribe(wanted);
        }
    }

    private void unsubscribe(Target wanted) {
        var unused = client.unsubscribeAsync(wanted.service(), wanted.view(), changes);
    }
}
