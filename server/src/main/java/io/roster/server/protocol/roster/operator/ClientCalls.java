// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import com.google.common.collect.Lists;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.proto.v1.ListDiscoveryClientsResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.client.Client;
import io.roster.server.core.state.Registry;
import io.roster.server.operator.DiscoveryClientView;
import io.roster.server.operator.OperatorService;
import io.roster.server.protocol.roster.call.PageSize;
import io.roster.server.protocol.roster.call.UnaryMethods;
import java.util.Collection;

/** The calls of the Operator service about clients. Thread: any. */
final class ClientCalls {

    private ClientCalls() {}

    static void addTo(UnaryMethods methods, OperatorService operator, Registry registry) {
        methods.now(
                OperatorGrpc.getListClientsMethod(),
                (request, caller) ->
                        page(request, operator.clientsAfter(caller, request.getPageToken()), registry.nowMs()));
        methods.later(OperatorGrpc.getGetClientMethod(), (request, caller) -> {
            Client client = operator.client(caller, request.getClientId());
            return operator.subscriptionsOf(caller, client)
                    .thenApply(all -> OperatorEncoder.detail(client, all, registry.nowMs()));
        });
        methods.later(
                OperatorGrpc.getListDiscoveryClientsMethod(),
                (request, caller) -> operator.discoveryClients()
                        .list(caller)
                        .thenApply(all -> ListDiscoveryClientsResponse.newBuilder()
                                .addAllClients(Lists.transform(all, ClientCalls::encoded))
                                .build()));
    }

    private static ListClientsResponse page(ListClientsRequest request, Collection<Client> clients, long nowMs) {
        int size = PageSize.of(request.getPageSize());
        ListClientsResponse.Builder page = ListClientsResponse.newBuilder();
        for (Client client : clients) {
            if (page.getClientsCount() == size) {
                page.setNextPageToken(page.getClients(size - 1).getClientId());
                break;
            }
            if (request.getKind() == ClientKind.CLIENT_KIND_UNSPECIFIED
                    || request.getKind() == OperatorEncoder.kind(client)) {
                page.addClients(OperatorEncoder.client(client, nowMs));
            }
        }
        return page.build();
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
