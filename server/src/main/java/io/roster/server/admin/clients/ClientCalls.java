// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.clients;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.proto.v1.ListDiscoveryClientsResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.admin.api.ClientEncoder;
import io.roster.server.admin.api.PageSize;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.client.RemoteClient;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.model.SearchWord;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.push.SubscriptionView;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls of the Operator service about clients. Thread: any. */
public final class ClientCalls {

    /** These look through all clients, or through all registrations of a namespace. */
    private static final Purpose SCANS = new Purpose("client-scans", "searches", 2, 1_000);

    private final AccessControl access;
    private final Registry registry;
    private final ClientManager clients;
    private final Fanouts fanouts;
    private final OtherServers others;
    private final ClientOperations operations;
    private final DiscoveryClients discoveryClients;
    private final Lane searches;

    public ClientCalls(
            AccessControl access,
            Registry registry,
            ClientManager clients,
            Fanouts fanouts,
            OtherServers others,
            ClientOperations operations,
            DiscoveryClients discoveryClients,
            Workers workers) {
        this.access = access;
        this.registry = registry;
        this.clients = clients;
        this.fanouts = fanouts;
        this.others = others;
        this.operations = operations;
        this.discoveryClients = discoveryClients;
        this.searches = workers.open(SCANS);
    }

    public void addTo(UnaryMethods methods) {
        var pages = Question.of(others, OperatorGrpc.getListClientsMethod(), this::page);
        var details = Question.of(others, OperatorGrpc.getGetClientMethod(), request -> {
            Client client = clients.find(request.getClientId());
            return isOwn(client)
                    ? detail(Objects.requireNonNull(client))
                    : CompletableFuture.completedFuture(ClientDetail.getDefaultInstance());
        });
        methods.later(OperatorGrpc.getListClientsMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ListClients");
            var unused = SearchWord.allIn(request.getText());
            return request.getAllServers()
                    ? pages.askAll(request).thenApply(all -> merged(all, PageSize.of(request.getPageSize())))
                    : pages.askHere(request);
        });
        methods.later(OperatorGrpc.getGetClientMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "GetClient");
            String id = request.getClientId();
            if (!request.getAllServers() || isOwn(clients.find(id))) {
                return detail(operations.client(caller, id));
            }
            return details.askOthers(request).thenCompose(others -> {
                for (var other : others.byServer().entrySet()) {
                    if (other.getValue().hasClient()) {
                        ClientDetail.Builder found = other.getValue().toBuilder();
                        found.getClientBuilder().setServer(other.getKey());
                        return CompletableFuture.completedFuture(found.build());
                    }
                }
                return detail(operations.client(id, others));
            });
        });
        var discovery =
                Question.of(others, OperatorGrpc.getListDiscoveryClientsMethod(), request -> discoveryClients.list());
        methods.later(OperatorGrpc.getListDiscoveryClientsMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ListDiscoveryClients");
            return request.getAllServers()
                    ? discovery.askAll(request).thenApply(ClientCalls::merged)
                    : discovery.askHere(request);
        });
    }

    private CompletableFuture<ClientDetail> detail(Client client) {
        return fanouts.subscriptionsOf(client).thenApply(all -> ClientEncoder.detail(client, all, registry.nowMs()));
    }

    /** A filter may look at every client, so it leaves the event loop. */
    private CompletableFuture<ListClientsResponse> page(ListClientsRequest request) {
        List<SearchWord> words = SearchWord.allIn(request.getText());
        Predicate<Client> filter = client -> words.stream().allMatch(word -> matches(word, client));
        if (!request.getNamespace().isEmpty()) {
            return pageInNamespace(request, filter);
        }
        return words.isEmpty()
                ? CompletableFuture.completedFuture(page(request, filter))
                : searches.submit(() -> page(request, filter));
    }

    private static boolean matches(SearchWord word, Client client) {
        ClientInfo info = client.info();
        return Stream.of(client.id(), info.address(), info.reportedHost(), info.app(), info.protocol(), info.sdk())
                .anyMatch(word::isIn);
    }

    private CompletableFuture<ListClientsResponse> pageInNamespace(
            ListClientsRequest request, Predicate<Client> filter) {
        String namespace = registry.limits().namespace(request.getNamespace());
        return fanouts.subscribersIn(namespace)
                .thenApplyAsync(
                        subscriptions -> {
                            Set<Client> subscribers = subscriptions.stream()
                                    .map(SubscriptionView::client)
                                    .collect(Collectors.toSet());
                            return page(
                                    request,
                                    filter.and(
                                            client -> subscribers.contains(client) || registersIn(namespace, client)));
                        },
                        searches);
    }

    private static boolean registersIn(String namespace, Client client) {
        return client.registrations().stream()
                .anyMatch(each -> each instanceof Registration registration
                        && registration.service().namespace().equals(namespace));
    }

    private ListClientsResponse page(ListClientsRequest request, Predicate<Client> filter) {
        long nowMs = registry.nowMs();
        int size = PageSize.of(request.getPageSize());
        ListClientsResponse.Builder page = ListClientsResponse.newBuilder()
                .setFiltered(!request.getNamespace().isEmpty());
        for (Client client : Iterables.filter(clients.after(request.getPageToken()), filter::test)) {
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

    private static ListClientsResponse merged(Answers<ListClientsResponse> pages, int size) {
        List<ClientSummary> all = new ArrayList<>();
        pages.byServer()
                .forEach((server, page) -> page.getClientsList()
                        .forEach(client ->
                                all.add(client.toBuilder().setServer(server).build())));
        // Each member has the owners of the persistent instances.
        Set<String> owners = new HashSet<>();
        all.removeIf(client ->
                client.getProtocol().equals(ClientManager.PERSISTENT_PROTOCOL) && !owners.add(client.getClientId()));
        all.sort(Comparator.comparing(ClientSummary::getClientId));
        ListClientsResponse.Builder merged = ListClientsResponse.newBuilder()
                .setProblem(pages.problem())
                .addAllSilentMembers(pages.silent())
                .setFiltered(pages.values().stream().allMatch(ListClientsResponse::getFiltered));
        if (all.size() > size
                || pages.values().stream()
                        .anyMatch(page -> !page.getNextPageToken().isEmpty())) {
            // Several servers can have a client with the last id.
            String last = all.get(size - 1).getClientId();
            all.removeIf(client -> client.getClientId().compareTo(last) > 0);
            merged.setNextPageToken(last);
        }
        return merged.addAllClients(all).build();
    }

    private static ListDiscoveryClientsResponse merged(Answers<ListDiscoveryClientsResponse> answers) {
        var all = ListDiscoveryClientsResponse.newBuilder().setProblem(answers.problem());
        answers.byServer()
                .forEach((server, answer) -> answer.getClientsList()
                        .forEach(client -> all.addClients(client.toBuilder().setServer(server))));
        return all.build();
    }
}
