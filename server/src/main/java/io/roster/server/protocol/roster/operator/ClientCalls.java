// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.v1.GetClientRequest;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.proto.v1.ListDiscoveryClientsRequest;
import io.roster.proto.v1.ListDiscoveryClientsResponse;
import io.roster.server.client.Client;
import io.roster.server.core.state.Registry;
import io.roster.server.operator.DiscoveryClientView;
import io.roster.server.operator.OperatorService;
import io.roster.server.protocol.roster.call.PageSize;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;

/** The calls of the Operator service about clients. Thread: any. */
final class ClientCalls {

    private final OperatorService operator;
    private final Registry registry;

    ClientCalls(OperatorService operator, Registry registry) {
        this.operator = operator;
        this.registry = registry;
    }

    void listClients(ListClientsRequest request, StreamObserver<ListClientsResponse> call, Caller caller) {
        int size = PageSize.of(request.getPageSize());
        ListClientsResponse.Builder page = ListClientsResponse.newBuilder();
        for (Client client : operator.clientsAfter(caller, request.getPageToken())) {
            if (page.getClientsCount() == size) {
                page.setNextPageToken(page.getClients(size - 1).getClientId());
                break;
            }
            if (request.getKind() == ClientKind.CLIENT_KIND_UNSPECIFIED
                    || request.getKind() == OperatorEncoder.kind(client)) {
                page.addClients(OperatorEncoder.client(client, registry.nowMs()));
            }
        }
        UnaryReplies.answer(call, page.build());
    }

    void getClient(GetClientRequest request, StreamObserver<ClientDetail> call, Caller caller) {
        Client client = operator.client(caller, request.getClientId());
        UnaryReplies.answerWhen(
                call,
                operator.subscriptionsOf(caller, client),
                subscriptions -> OperatorEncoder.detail(client, subscriptions, registry.nowMs()));
    }

    void listDiscoveryClients(
            ListDiscoveryClientsRequest request, StreamObserver<ListDiscoveryClientsResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.discoveryClients().list(caller),
                clients -> ListDiscoveryClientsResponse.newBuilder()
                        .addAllClients(
                                clients.stream().map(ClientCalls::encoded).toList())
                        .build());
    }

    private static DiscoveryClient encoded(DiscoveryClientView client) {
        DiscoveryClient.Builder encoded = DiscoveryClient.newBuilder()
                .setClientId(client.clientId())
                .setAddress(client.address())
                .setNode(client.node());
        client.subscriptions()
                .forEach(subscription -> encoded.addSubscriptions(DiscoveryClient.Subscription.newBuilder()
                        .setTypeUrl(subscription.typeUrl())
                        .setResources(subscription.count())
                        .addAllResourceNames(subscription.names())
                        .setSentNonce(subscription.sentNonce())
                        .setAcceptedNonce(subscription.acceptedNonce())
                        .setError(subscription.error())));
        return encoded.build();
    }
}
