// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.protobuf.Any;
import io.grpc.ServerCall;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.server.transport.grpc.EncodedMessage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state-of-the-world variant of xDS: each request names all resources that the client wants. */
final class FullDiscoveryStream extends DiscoveryStream<DiscoveryRequest> {

    FullDiscoveryStream(DiscoveryParts parts, ServerCall<?, Object> call) {
        super(parts, call, EndpointEncoder.Variant.STATE_OF_THE_WORLD);
    }

    @Override
    protected void answer(DiscoveryRequest request) {
        @Nullable DiscoveryType type = DiscoveryType.of(request.getTypeUrl());
        if (type == null) {
            // The protocol has no error for this: a client that waits for such resources goes on without them.
            return;
        }
        open(request.getNode());
        Subscription subscription = subscription(type);
        boolean isFirst = request.getResponseNonce().isEmpty();
        if (!isFirst
                && !answered(
                        subscription,
                        request.getResponseNonce(),
                        request.hasErrorDetail() ? request.getErrorDetail() : null)) {
            return;
        }

        type.rejectWildcard(request.getResourceNamesList(), isFirst);
        Set<String> removed = new LinkedHashSet<>(subscription.names());
        Set<String> added = new LinkedHashSet<>(request.getResourceNamesList());
        removed.removeAll(added);
        added.removeAll(subscription.names());
        unsubscribe(subscription, removed);
        if (!added.isEmpty()) {
            // Only the first request names what the client has. Its one version does not say which lists these are.
            boolean hasLists = isFirst
                    && !request.getVersionInfo().isEmpty()
                    && subscription.names().isEmpty();
            subscribe(subscription, added, true, hasLists ? Maps.asMap(added, name -> "unknown") : Map.of());
        }
    }

    /** Resources that do not exist are left out. */
    @Override
    protected EncodedMessage response(
            DiscoveryType type, Map<String, Any> resources, List<String> missing, long nonce) {
        return EncodedMessage.ofPieces(Iterables.transform(
                        resources.values(),
                        each -> DiscoveryResponse.newBuilder()
                                .addResources(each)
                                .build()
                                .toByteArray()))
                .withPlainHead(head(type, "1", nonce));
    }

    @Override
    protected byte[] head(DiscoveryType type, String version, long nonce) {
        return DiscoveryResponse.newBuilder()
                .setVersionInfo(version)
                .setTypeUrl(type.url())
                .setNonce(Long.toString(nonce))
                .build()
                .toByteArray();
    }
}
