// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.client.PrincipalUsages;
import io.roster.server.config.ReadIndex;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.StaleReads;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.RequestCall;
import io.roster.server.transport.http.Router;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Begins groups of routes, and does what their requests have in common. Thread: any. */
public final class RouteGroups {

    private final AccessControl access;
    private final PrincipalUsages usages;
    private final ReadIndex readIndex;
    private final FormReader reader;

    public RouteGroups(AccessControl access, PrincipalUsages usages, ReadIndex readIndex, FormReader reader) {
        this.access = access;
        this.usages = usages;
        this.readIndex = readIndex;
        this.reader = reader;
    }

    /** The group of one API version below a path. */
    public RouteGroup below(Router router, String base, HttpApi api) {
        return below(router, base, api, exchange -> {});
    }

    /**
     * The same with a check.
     *
     * @param before called before the call of each route; may throw a refusal
     */
    public RouteGroup below(Router router, String base, HttpApi api, RequestCall before) {
        return new RouteGroup(router, base, api, this, before, RouteGroup.Kind.PLAIN);
    }

    /** Answers when this server has every acknowledged change, or fails with 503. */
    public void answerWhenCurrent(Exchange exchange, RequestCall call) {
        CompletableFuture<Void> current = readIndex.whenCurrent();
        if (current.isDone() && !current.isCompletedExceptionally()) {
            call.answer(exchange);
        } else {
            exchange.answerWhen(current, confirmed -> call.answer(exchange));
        }
    }

    /** See {@link ReadIndex#beforeRead}. */
    void answerConfigRead(Exchange exchange, RequestCall call) {
        Consumer<Boolean> answer = isStale -> {
            if (isStale) {
                exchange.setHeader(StaleReads.HEADER, "true");
            }
            call.answer(exchange);
        };
        CompletableFuture<Boolean> caughtUp = readIndex.beforeRead();
        if (caughtUp.isDone()) {
            answer.accept(caughtUp.join());
        } else {
            exchange.answerWhen(caughtUp, answer);
        }
    }

    void count(Exchange exchange) {
        usages.countRequest(exchange.caller().authenticatedName());
    }

    void markIfStale(Exchange exchange) {
        if (exchange.isRead() && readIndex.mayBeStale()) {
            exchange.setHeader(StaleReads.HEADER, "true");
        }
    }

    /** The service of a request, if the caller has the role in it. */
    ServiceName authorizedService(Exchange exchange, Role role) {
        ServiceName service = reader.service(exchange.parameters());
        exchange.about(service);
        access.authorize(exchange.caller(), role, service, exchange.action());
        return service;
    }
}
