// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.protobuf.Any;
import com.google.rpc.Status;
import io.grpc.ServerCall;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.xds.Node;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientNetwork;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.model.Zones;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.OutboundStream;
import io.roster.server.push.Outbox;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.EncodedMessage;
import io.roster.server.transport.grpc.StreamCall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that finds services with xDS. Each response has a number, the nonce, which the client returns when it has accepted or
 * rejected the response. Confined to the loop of the stream, except for the methods that any thread
 * may call.
 *
 * @param <Q> the requests of the client
 */
abstract class DiscoveryStream<Q> extends StreamCall<Q> {

    private static final Logger log = LoggerFactory.getLogger(DiscoveryStream.class);

    private final DiscoveryParts parts;
    private final Caller caller;
    private final EndpointEncoder.Variant variant;
    private final Map<DiscoveryType, Subscription> subscriptions = new EnumMap<>(DiscoveryType.class);
    private final Supplier<CompletableFuture<DiscoveryClient>> description = this::describe;
    private final Budget.Reservation memory;
    private final Budget.Reservation listMemory;
    private String node = "";
    private @Nullable ConnectionBasedClient client;
    private @Nullable Outbox outbox;
    private long lastNonce;

    DiscoveryStream(DiscoveryParts parts, ServerCall<?, Object> call, EndpointEncoder.Variant variant) {
        super(call, parts.fanouts().here(), parts.limits());
        this.parts = parts;
        this.caller = CallerAttributes.of(parts.access(), call.getAttributes());
        this.variant = variant;
        this.memory = parts.listening().reservation(caller.authenticatedName());
        this.listMemory = parts.registry().budgets().heap().reservation(caller.authenticatedName());
    }

    /** Handles a request. */
    protected abstract void answer(Q request);

    /** A response with resources other than endpoints. */
    protected abstract EncodedMessage response(
            DiscoveryType type, Map<String, Any> resources, List<String> missing, long nonce);

    /** The fields of a response that stand beside the resources. */
    protected abstract byte[] head(DiscoveryType type, String version, long nonce);

    @Override
    protected final void handle(Q request) {
        whileOpen(() -> answer(request));
        out().handled();
    }

    /** The first request says who the client is. */
    protected final void open(Node newNode) {
        if (client != null) {
            return;
        }
        node = Text.shown(newNode.getId());
        ClientInfo info = new ClientInfo(
                        "xds",
                        peer().address(),
                        caller.authenticatedName(),
                        newNode.getCluster(),
                        (newNode.getUserAgentName() + ' ' + newNode.getUserAgentVersion()).strip(),
                        newNode.getLocality().getZone().isEmpty()
                                ? Map.of()
                                : Map.of(Zones.KEY, newNode.getLocality().getZone()),
                        System.currentTimeMillis())
                .reporting(reportedIp(node), "");
        String id = "xds/" + peer().address() + '/' + parts.serial().incrementAndGet();
        ConnectionBasedClient opened = parts.clients().openSubscriber(id, info);
        client = opened;
        EndpointEncoder encoder = new EndpointEncoder(variant, EndpointPort.of(newNode));
        outbox = fanout().open(opened, encoder, new EndpointOutput(encoder));
        outbox.confirmBy(
                (service, view) -> subscription(DiscoveryType.ENDPOINTS).receipt(service));
        parts.streams().add(this);
        parts.discoveryClients().add(description);
    }

    /** A node has no field for its address. Its ID may be one, or have Istio's form {@code type~ip~name~domain}. */
    private static String reportedIp(String nodeId) {
        String[] segments = nodeId.split("~", 3);
        return segments.length == 1 ? nodeId : segments[1];
    }

    protected final boolean hasSubscription(DiscoveryType type) {
        return subscriptions.containsKey(type);
    }

    protected final Subscription subscription(DiscoveryType type) {
        return subscriptions.computeIfAbsent(type, added -> new Subscription(added, memory, listMemory));
    }

    /**
     * The client has answered a response.
     *
     * @param error why it has rejected the response; null if it has accepted it
     * @return false if the request only answers an earlier response
     */
    protected final boolean answered(Subscription subscription, String nonce, @Nullable Status error) {
        if (error != null) {
            log.warn(
                    ClientNetwork.logMarker(peer().address()),
                    "{} has rejected resources of the type {}: {}",
                    client,
                    subscription.type(),
                    Text.shown(error.getMessage()));
        }
        try {
            boolean isLatest = subscription.answered(Long.parseLong(nonce), error);
            if (outbox != null) {
                outbox.onReceipt();
            }
            return isLatest;
        } catch (NumberFormatException notOurs) {
            return false;
        }
    }

    /**
     * Adds names to a subscription.
     *
     * @param all whether a response must contain the other resources of the type, too
     * @param have the versions of lists that the client has, by the name of the resource
     */
    protected final void subscribe(
            Subscription subscription, Collection<String> added, boolean all, Map<String, String> have) {
        subscription.add(added, parts.registry().limits().subscriptionsPerClient());
        if (subscription.type() == DiscoveryType.ENDPOINTS) {
            added.forEach(name -> subscribeToEndpoints(name, have));
            return;
        }
        Map<String, ServiceName> found = new LinkedHashMap<>();
        List<String> missing = new ArrayList<>();
        for (String name : all ? subscription.names() : added) {
            ServiceName service = readable(name);
            if (service == null) {
                missing.add(name);
            } else {
                found.put(name, service);
            }
        }
        long nonce = ++lastNonce;
        subscription.sent(nonce);
        DiscoveryType type = subscription.type();
        EncodedMessage response = response(
                type,
                Maps.asMap(
                        found.keySet(),
                        name -> type.resource(name, ResourceNames.of(Objects.requireNonNull(found.get(name))))),
                missing,
                nonce);
        if (response.length() > ResponseSize.SHARED_BYTES && !out().hasRoomFor(response)) {
            throw out().refusal();
        }
        out().send(response);
    }

    /** The service with a name if the client may read it, or null. Services that do not exist yet can be asked for. */
    private @Nullable ServiceName readable(String name) {
        ServiceName service = parts.service(name);
        if (service == null) {
            return null;
        }
        try {
            parts.access().authorize(caller, Role.READ, service, "xDS");
            return service;
        } catch (RegistryException refusal) {
            log.debug("{} does not get {}: {}", client, name, refusal.getMessage());
            return null;
        }
    }

    private void subscribeToEndpoints(String name, Map<String, String> have) {
        ServiceName service = readable(name);
        Outbox lists = outbox;
        if (service == null || lists == null) {
            return;
        }
        List<String> names = subscription(DiscoveryType.ENDPOINTS).namesOf(service);
        if (names.contains(name)) {
            // The names of a service share one subscription, which starts from the oldest version.
            long oldest = Collections.min(Lists.transform(names, each -> revisionOf(have.getOrDefault(each, ""))));
            lists.subscribe(service, View.ALL, oldest, revision -> {});
        }
    }

    /** What the client has. Each list replaces the one before, so one that may lack instances must not follow an earlier one. */
    private long revisionOf(String version) {
        String epoch = EndpointEncoder.version(parts.registry().epoch(), 0);
        String start = epoch.substring(0, epoch.length() - 1);
        Long revision = version.startsWith(start) ? Longs.tryParse(version.substring(start.length())) : null;
        if (revision != null && revision >= 0) {
            return revision;
        }
        return version.isEmpty()
                ? Outbox.HAVE_NOTHING
                : Outbox.haveOfOtherEpoch(parts.registry(), EndpointEncoder.epochOf(version));
    }

    /** Removes names from a subscription. */
    protected final void unsubscribe(Subscription subscription, Collection<String> removed) {
        for (String name : removed) {
            ServiceName service = subscription.remove(name) ? parts.service(name) : null;
            if (service != null
                    && outbox != null
                    && subscription.type() == DiscoveryType.ENDPOINTS
                    && subscription.namesOf(service).isEmpty()) {
                outbox.unsubscribe(service, View.ALL);
                subscription.forget(service);
            }
        }
    }

    /** Takes the lists from the outbox. */
    private final class EndpointOutput implements OutboundStream {

        private final EndpointEncoder encoder;

        EndpointOutput(EndpointEncoder encoder) {
            this.encoder = encoder;
        }

        @Override
        public boolean isReady() {
            return out().isReady();
        }

        @Override
        public boolean hasRoomFor(Object message) {
            return out().hasRoomFor(message);
        }

        @Override
        public void send(Object message) {
            EndpointEncoder.Encoded list = (EndpointEncoder.Encoded) message;
            long nonce = ++lastNonce;
            subscription(DiscoveryType.ENDPOINTS).sent(nonce, list.service());
            EncodedMessage response = encoder.response(
                    head(DiscoveryType.ENDPOINTS, list.version(), nonce),
                    list,
                    subscription(DiscoveryType.ENDPOINTS).namesOf(list.service()));
            if (response.length() > ResponseSize.MAX_BYTES) {
                // Later, because the outbox is still sending.
                loop().execute(() -> refuse(ResponseSize.tooLarge()));
            } else {
                out().send(response);
            }
        }

        @Override
        public void disconnect(String reason) {
            out().disconnect(reason);
        }
    }

    @Override
    protected final void onWritable() {
        if (outbox != null) {
            outbox.onReady();
        }
    }

    @Override
    protected final void onHalfClosed() {
        close(io.grpc.Status.OK, CloseReason.GRACEFUL, "the client has ended its stream");
    }

    /** Ends the stream, so that the client asks again, here or elsewhere. Any thread. */
    final void end(String reason) {
        onLoop(() -> close(io.grpc.Status.UNAVAILABLE.withDescription(reason), CloseReason.GRACEFUL, reason));
    }

    /** Permissions have changed: ends the stream if the client may no longer read a service. Any thread. */
    final void reauthorize() {
        onLoop(() -> {
            if (outbox != null
                    && outbox.services().stream().anyMatch(service -> readable(service.toString()) == null)) {
                end("the permissions of the client have changed");
            }
        });
    }

    private CompletableFuture<DiscoveryClient> describe() {
        CompletableFuture<DiscoveryClient> described = new CompletableFuture<>();
        onLoop(() -> described.complete(DiscoveryClient.newBuilder()
                .setClientId(client == null ? "" : client.id())
                .setAddress(peer().address())
                .setNode(node)
                .addAllSubscriptions(
                        subscriptions.values().stream().map(Subscription::view).toList())
                .build()));
        return described;
    }

    @Override
    protected final void onEnd(CloseReason reason, String message) {
        memory.end();
        listMemory.end();
        parts.streams().remove(this);
        parts.discoveryClients().remove(description);
        if (client != null) {
            parts.clients().close(client, reason, message);
        }
        if (outbox != null) {
            outbox.close(reason);
        }
    }
}
