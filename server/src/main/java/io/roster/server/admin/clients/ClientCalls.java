// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.clients;

import com.google.common.collect.Lists;
import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.proto.v1.ListDiscoveryClientsResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.ClientEncoder;
import io.roster.server.admin.api.PageSize;
import io.roster.server.admin.api.SharedCall;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.client.Client;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.state.Registry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls of the Operator service about clients. Thread: any. */
public final class ClientCalls {

    private ClientCalls() {}

    public static void addTo(
            UnaryMethods methods, AdminContext context, ClientOperations clients, DiscoveryClients discoveryClients) {
        Registry registry = context.registry();
        Function<Client, CompletableFuture<ClientDetail>> detail = client -> context.fanouts()
                .subscriptionsOf(client)
                .thenApply(all -> ClientEncoder.detail(client, all, registry.nowMs()));
        var pages = SharedCall.of(
                context,
                OperatorGrpc.getListClientsMethod(),
                request -> CompletableFuture.completedFuture(
                        page(request, context.clients().after(request.getPageToken()), registry.nowMs())));
        var details = SharedCall.of(context, OperatorGrpc.getGetClientMethod(), request -> {
            Client client = context.clients().find(request.getClientId());
            return isOwn(client)
                    ? detail.apply(Objects.requireNonNull(client))
                    : CompletableFuture.completedFuture(ClientDetail.getDefaultInstance());
        });
        methods.later(OperatorGrpc.getListClientsMethod(), (request, caller) -> {
            ListClientsResponse own =
                    page(request, clients.clientsAfter(caller, request.getPageToken()), registry.nowMs());
            return pages.ask(request, request.getAllServers())
                    .thenApply(
                            others -> others.isEmpty() ? own : merged(own, others, PageSize.of(request.getPageSize())));
        });
        methods.later(OperatorGrpc.getGetClientMethod(), (request, caller) -> {
            context.authorize(caller, "GetClient");
            return details.ask(
                            request,
                            request.getAllServers() && !isOwn(context.clients().find(request.getClientId())))
                    .thenCompose(others -> {
                        for (var other : others.entrySet()) {
                            if (other.getValue().hasClient()) {
                                ClientDetail.Builder found = other.getValue().toBuilder();
                                found.getClientBuilder().setServer(other.getKey());
                                return CompletableFuture.completedFuture(found.build());
                            }
                        }
                        return detail.apply(clients.client(caller, request.getClientId()));
                    });
        });
        methods.later(
                OperatorGrpc.getListDiscoveryClientsMethod(),
                (request, caller) -> discoveryClients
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
                    || request.getKind() == ClientEncoder.kind(client)) {
                page.addClients(ClientEncoder.client(client, nowMs));
            }
        }
        return page.build();
    }

    private static boolean isOwn(@Nullable Client client) {
        return client != null && !(client instanceof RemoteClient);
    }

    private static ListClientsResponse merged(
            ListClientsResponse own, Map<String, ListClientsResponse> others, int size) {
        List<ClientSummary> all = new ArrayList<>(own.getClientsList());
        others.forEach((server, page) -> page.getClientsList()
                .forEach(client -> all.add(client.toBuilder().setServer(server).build())));
        all.sort(Comparator.comparing(ClientSummary::getClientId));
        if (all.size() < size) {
            return ListClientsResponse.newBuilder().addAllClients(all).build();
        }
        // Several servers can have a client with the last id.
        String last = all.get(size - 1).getClientId();
        all.removeIf(client -> client.getClientId().compareTo(last) > 0);
        return ListClientsResponse.newBuilder()
                .addAllClients(all)
                .setNextPageToken(last)
                .build();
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
