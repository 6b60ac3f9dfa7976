// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.ServerState;
import io.roster.server.cluster.member.Members;
import io.roster.server.security.principal.Permission;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import java.util.function.Supplier;

/** Liveness and readiness of the server, for platforms and load balancers. Thread: any. */
public record HealthRoutes(Supplier<ServerState> state, Supplier<DurableLogView> durableLog, Members members)
        implements Feature {

    /**
     * An answer.
     *
     * @param durable what is wrong with the durable data; the server still serves everything else
     * @param cluster what a starting server waits for, or why it is cut off from the others
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    private record Health(String status, String durable, String cluster) {}

    @Override
    public void addHealthRoutes(Router router) {
        router.addShort("GET", "/health/live", PlainApi.INSTANCE, Permission.NONE, this::live);
        router.addShort("GET", "/health/ready", PlainApi.INSTANCE, Permission.NONE, this::ready);
        router.addShort("GET", "/health/quorum", PlainApi.INSTANCE, Permission.NONE, this::readyWithQuorum);
        // The default request of HAProxy's "option httpchk".
        router.addShort("OPTIONS", "/", PlainApi.INSTANCE, Permission.NONE, this::ready);
    }

    private void live(Exchange exchange) {
        exchange.json(200, new Health("live", "", ""));
    }

    public void ready(Exchange exchange) {
        ServerState now = state.get();
        exchange.json(
                now == ServerState.READY ? 200 : 503,
                new Health(now.text(), durableLog.get().trouble(), members.problem()));
    }

    /** For load balancers in front of pipelines, which need a member that can decide. */
    private void readyWithQuorum(Exchange exchange) {
        if (state.get() == ServerState.READY && members.readIndex().mayBeStale()) {
            exchange.json(503, new Health("no quorum", durableLog.get().trouble(), members.problem()));
        } else {
            ready(exchange);
        }
    }

    /** Any other request to a server that starts. */
    public void notYet(Exchange exchange) {
        String reason = members.problem();
        PlainApi.writeError(
                exchange,
                503,
                members.isRemoved() ? reason : "the server is starting" + (reason.isEmpty() ? "" : ": " + reason));
    }
}
