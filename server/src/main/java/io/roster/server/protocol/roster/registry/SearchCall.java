// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.FoundService;
import io.roster.proto.v1.SearchRequest;
import io.roster.proto.v1.SearchResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.PageSize;
import io.roster.server.admin.api.ServiceSummaries;
import io.roster.server.core.model.SearchWord;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceSearch;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** The call {@code Registry.Search}. Thread: any. */
final class SearchCall {

    /** The first search for a text reads every service. */
    private static final int MAX_RUNNING = 16;

    private final Registry registry;
    private final AccessControl access;
    private final NativeDecoder decoder;
    private final Semaphore running = new Semaphore(MAX_RUNNING);

    SearchCall(Registry registry, AccessControl access, NativeDecoder decoder) {
        this.registry = registry;
        this.access = access;
        this.decoder = decoder;
    }

    CompletableFuture<SearchResponse> search(SearchRequest request, Caller caller) {
        Predicate<ServiceName> readable = access.readable(caller);
        String namespace = request.getNamespace().equals("*") ? "" : request.getNamespace();
        String group = request.getGroup();
        ServiceSearch search = new ServiceSearch(
                name -> (namespace.isEmpty() || name.namespace().equals(namespace))
                        && (group.isEmpty() || name.group().equals(group))
                        && readable.test(name),
                access.permitted(caller, Role.OPERATE),
                SearchWord.allIn(request.getText()),
                request.getProblems(),
                request.hasAfter() ? decoder.service(request.getAfter()) : null,
                PageSize.of(request.getPageSize()));
        if (!running.tryAcquire()) {
            throw RegistryException.exhausted("searches at once", MAX_RUNNING, "try again")
                    .retryAfter(1_000);
        }
        return search.in(registry)
                .whenComplete((page, failure) -> running.release())
                .thenApply(this::response);
    }

    private SearchResponse response(ServiceSearch.Page page) {
        SearchResponse.Builder response =
                SearchResponse.newBuilder().setTotal(page.total()).setMore(page.hasMore());
        for (ServiceSearch.Found found : page.services()) {
            FoundService.Builder service = response.addServicesBuilder()
                    .setSummary(ServiceSummaries.of(registry, found.service()))
                    .setMatching(found.matching())
                    .setDisabled(found.disabled());
            found.instances()
                    .forEach(match -> service.addInstancesBuilder()
                            .setKey(NativeEncoder.key(match.key()))
                            .setApp(match.app())
                            .setProblem(match.problem()));
        }
        return response.build();
    }
}
