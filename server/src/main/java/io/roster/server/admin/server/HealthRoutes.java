// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.ServerState;
import io.roster.server.cluster.member.Members;
import io.roster.server.outcome.Problem;
import io.roster.server.security.principal.Permission;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import java.io.File;
import java.util.List;
import java.util.function.Supplier;

/**
 * Liveness and readiness of the server, for platforms and load balancers. Thread: any.
 *
 * @param isSecured whether authentication is on; these responses then name no files, because they need no credentials
 */
public record HealthRoutes(
        Supplier<ServerState> state,
        Supplier<DurableLogView> durableLog,
        Members members,
        Supplier<List<Problem>> problems,
        boolean isSecured)
        implements Feature {

    /**
     * An answer.
     *
     * @param durable what is wrong with the durable data; the server still serves everything else
     * @param cluster what a starting server waits for, or why it is cut off from the others
     * @param problems only their kinds, because the caller is not authenticated
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    private record Health(String status, String durable, String cluster, List<String> problems) {}

    @Override
    public void addHealthRoutes(Router router) {
        router.addShort("GET", "/health/live", PlainApi.INSTANCE, Permission.NONE, this::live);
        router.addShort("GET", "/health/ready", PlainApi.INSTANCE, Permission.NONE, this::ready);
        router.addShort("GET", "/health/quorum", PlainApi.INSTANCE, Permission.NONE, this::readyWithQuorum);
        // The default request of HAProxy's "option httpchk".
        router.addShort("OPTIONS", "/", PlainApi.INSTANCE, Permission.NONE, this::ready);
    }

    private void live(Exchange exchange) {
        exchange.json(200, new Health("live", "", "", List.of()));
    }

    public void ready(Exchange exchange) {
        ServerState now = state.get();
        exchange.json(now == ServerState.READY ? 200 : 503, health(now.text()));
    }

    /** For load balancers in front of pipelines, which need a member that can decide. */
    private void readyWithQuorum(Exchange exchange) {
        boolean isStale = members.readIndex().mayBeStale();
        if (state.get() == ServerState.READY
                && (isStale || !durableLog.get().problem().isEmpty())) {
            exchange.json(503, health(isStale ? "no quorum" : "read-only"));
        } else if (state.get() == ServerState.READY && members.isForming()) {
            exchange.json(503, health("forming"));
        } else {
            ready(exchange);
        }
    }

    private Health health(String status) {
        return new Health(
                status,
                durableTrouble(),
                members.problem(),
                problems.get().stream()
                        .map(each -> each.kind().label())
                        .distinct()
                        .toList());
    }

    private String durableTrouble() {
        String trouble = durableLog.get().trouble();
        return isSecured && trouble.contains(File.separator)
                ? "a file of the durable data cannot be used; roster status shows the cause"
                : trouble;
    }

    /** The error for any other request to a server that starts. */
    public HttpError notYet() {
        String reason = members.isRemoved() || durableTrouble().isEmpty() ? members.problem() : durableTrouble();
        return HttpError.of(
                503, members.isRemoved() ? reason : "the server is starting" + (reason.isEmpty() ? "" : ": " + reason));
    }
}
