// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.LbEndpoint;
import io.roster.proto.xds.Locality;
import io.roster.proto.xds.Node;
import java.io.IOException;
import java.util.List;

/** A consumer of endpoints over xDS. Responses arrive on a thread of gRPC. */
final class XdsSubscriber implements StreamObserver<DiscoveryResponse> {
    private final DiscoveryRequest request;
    private final StreamObserver<DiscoveryRequest> stream;
    private volatile DiscoveryResponse latest = DiscoveryResponse.getDefaultInstance();

    XdsSubscriber(ManagedChannel channel, Consumer consumer) {
        request = DiscoveryRequest.newBuilder()
                .setNode(Node.newBuilder()
                        .setId("xds")
                        .setLocality(Locality.newBuilder().setZone(consumer.zone())))
                .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                .addResourceNames(consumer.namespace() + "/DEFAULT_GROUP/orders")
                .build();
        stream = AggregatedDiscoveryServiceGrpc.newStub(channel).streamAggregatedResources(this);
        send(request);
    }

    List<LbEndpoint> endpoints() throws IOException {
        assertThat(latest.getResourcesList()).as("resources of xDS").hasSize(1);
        return ClusterLoadAssignment.parseFrom(latest.getResources(0).getValue()).getEndpointsList().stream()
                .flatMap(locality -> locality.getLbEndpointsList().stream())
                .toList();
    }

    @Override
    public void onNext(DiscoveryResponse response) {
        latest = response;
        send(request.toBuilder()
                .setVersionInfo(response.getVersionInfo())
                .setResponseNonce(response.getNonce())
                .build());
    }

    @Override
    public void onError(Throwable failure) {
        onCompleted();
    }

    @Override
    public void onCompleted() {
        latest = DiscoveryResponse.getDefaultInstance();
    }

    private synchronized void send(DiscoveryRequest message) {
        stream.onNext(message);
    }
}
