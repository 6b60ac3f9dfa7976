// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Status;
import io.roster.proto.cluster.v1.ClientReportsRequest;
import io.roster.proto.cluster.v1.ClientReportsResult;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.ListeningClientsRequest;
import io.roster.proto.cluster.v1.ListeningClientsResult;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.ConfigMapper;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The clients of all members that listen to a configuration. Thread: any. */
public final class ConfigClients {

    private static final long TIMEOUT_MS = 5_000;

    /** What a call may take longer than the wait of the called server. */
    private static final long CALL_MS = 500;

    private final Membership membership;
    private final MemberCalls calls;
    private final LogProgress log;
    private final ListeningClients own;

    /**
     * @param own the clients of this server
     */
    public ConfigClients(Membership membership, MemberCalls calls, LogProgress log, ListeningClients own) {
        this.membership = membership;
        this.calls = calls;
        this.log = log;
        this.own = own;
    }

    /** See {@link io.roster.server.cluster.member.OtherServers#listening}. */
    public CompletableFuture<Answers<List<ListeningClient>>> ofOthers(ConfigKey key) {
        return ask(ListeningClientsRequest.newBuilder()
                .setKey(ConfigMapper.stored(key))
                .setLogIndex(log.committed())
                .build());
    }

    /** Completes when all connected members have applied what this server has applied. Fails with UNAVAILABLE if one does not. */
    CompletableFuture<?> whenAppliedByAll() {
        return ask(ListeningClientsRequest.newBuilder()
                .setLogIndex(log.committed())
                .build());
    }

    /** See {@link io.roster.server.cluster.member.OtherServers#awaitApplied}. */
    CompletableFuture<Answers<Boolean>> awaitApplied() {
        ListeningClientsRequest request = ListeningClientsRequest.newBuilder()
                .setLogIndex(log.committed())
                .build();
        return calls.askAll(
                membership.view(),
                transport -> transport
                        .call(ClusterGrpc.getGetListeningClientsMethod(), request, TIMEOUT_MS + CALL_MS)
                        .thenApply(result -> true)
                        // The member itself says so if it is behind. Any other failure is one of the connection.
                        .exceptionallyCompose(
                                failure -> Status.fromThrowable(failure).getCode() == Status.Code.FAILED_PRECONDITION
                                        ? CompletableFuture.completedFuture(false)
                                        : CompletableFuture.failedFuture(failure)));
    }

    private CompletableFuture<Answers<List<ListeningClient>>> ask(ListeningClientsRequest request) {
        return calls.askAll(
                        membership.view(), ClusterGrpc.getGetListeningClientsMethod(), request, TIMEOUT_MS + CALL_MS)
                .thenApply(answers -> {
                    if (!answers.failed().isEmpty()) {
                        throw RegistryException.unavailable("server " + String.join(", ", answers.failed())
                                + " has not applied the latest changes within " + TIMEOUT_MS + " ms");
                    }
                    return answers.map((member, result) -> clients(result));
                });
    }

    private static List<ListeningClient> clients(ListeningClientsResult result) {
        return result.getClientsList().stream().map(ListenerMapper::listener).toList();
    }

    /** See {@link io.roster.server.cluster.member.OtherServers#reports}. */
    public CompletableFuture<Answers<Map<String, String>>> reportsOfOthers(String address, @Nullable ConfigKey key) {
        ClientReportsRequest.Builder request = ClientReportsRequest.newBuilder().setAddress(address);
        if (key != null) {
            request.setKey(ConfigMapper.stored(key));
        }
        return calls.askAll(membership.view(), ClusterGrpc.getGetClientReportsMethod(), request.build(), TIMEOUT_MS)
                .thenApply(answers -> answers.map((member, result) -> result.getReportsMap()));
    }

    /** Answers another member. */
    CompletableFuture<ClientReportsResult> reportsOfThisServer(ClientReportsRequest request) {
        return own.reports(request.getAddress(), request.hasKey() ? ConfigMapper.key(request.getKey()) : null)
                .thenApply(reports ->
                        ClientReportsResult.newBuilder().putAllReports(reports).build());
    }

    /** Answers another member. */
    CompletableFuture<ListeningClientsResult> ofThisServer(ListeningClientsRequest request) {
        return log.whenApplied(request.getLogIndex(), TIMEOUT_MS).thenApply(isApplied -> {
            if (!isApplied) {
                throw new IllegalStateException(
                        "the Raft log has not been applied up to entry " + request.getLogIndex());
            }
            ListeningClientsResult.Builder result = ListeningClientsResult.newBuilder();
            if (request.hasKey()) {
                own.of(ConfigMapper.key(request.getKey()))
                        .forEach(each -> result.addClients(ListenerMapper.message(each)));
            }
            return result.build();
        });
    }
}
