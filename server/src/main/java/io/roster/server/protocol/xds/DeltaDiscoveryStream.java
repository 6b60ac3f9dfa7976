// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.collect.Iterables;
import com.google.protobuf.Any;
import io.grpc.ServerCall;
import io.roster.proto.xds.DeltaDiscoveryRequest;
import io.roster.proto.xds.DeltaDiscoveryResponse;
import io.roster.proto.xds.Resource;
import io.roster.server.transport.grpc.EncodedMessage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The incremental variant of xDS: requests add and remove names, and responses contain what has changed. */
final class DeltaDiscoveryStream extends DiscoveryStream<DeltaDiscoveryRequest> {

    DeltaDiscoveryStream(DiscoveryParts parts, ServerCall<?, Object> call) {
        super(parts, call, EndpointEncoder.Variant.DELTA);
    }

    @Override
    protected void answer(DeltaDiscoveryRequest request) {
        @Nullable DiscoveryType type = DiscoveryType.of(request.getTypeUrl());
        if (type == null) {
            return;
        }
        open(request.getNode());
        boolean isFirst = !hasSubscription(type);
        Subscription subscription = subscription(type);
        if (!request.getResponseNonce().isEmpty()) {
            // The request also counts if it answers an earlier response.
            boolean unused = answered(
                    subscription,
                    request.getResponseNonce(),
                    request.hasErrorDetail() ? request.getErrorDetail() : null);
        }

        unsubscribe(subscription, request.getResourceNamesUnsubscribeList());
        Set<String> added = new LinkedHashSet<>(request.getResourceNamesSubscribeList());
        type.rejectWildcard(added, isFirst);
        // A name that is asked for again is answered again: the client may have dropped its resource.
        if (!added.isEmpty()) {
            subscribe(subscription, added, false, request.getInitialResourceVersionsMap());
        }
    }

    @Override
    protected EncodedMessage response(
            DiscoveryType type, Map<String, Any> resources, List<String> missing, long nonce) {
        byte[] removed = DeltaDiscoveryResponse.newBuilder()
                .addAllRemovedResources(missing)
                .build()
                .toByteArray();
        Iterable<byte[]> added = Iterables.transform(
                resources.entrySet(),
                each -> DeltaDiscoveryResponse.newBuilder()
                        .addResources(Resource.newBuilder()
                                .setName(each.getKey())
                                .setVersion("1")
                                .setResource(each.getValue()))
                        .build()
                        .toByteArray());
        return EncodedMessage.ofPieces(Iterables.concat(added, List.of(removed)))
                .withPlainHead(head(type, "1", nonce));
    }

    @Override
    protected byte[] head(DiscoveryType type, String version, long nonce) {
        return DeltaDiscoveryResponse.newBuilder()
                .setSystemVersionInfo(version)
                .setTypeUrl(type.url())
                .setNonce(Long.toString(nonce))
                .build()
                .toByteArray();
    }
}
