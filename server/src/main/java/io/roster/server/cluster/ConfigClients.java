// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster;

import io.roster.proto.cluster.v1.ClientReportsRequest;
import io.roster.proto.cluster.v1.ClientReportsResult;
import io.roster.proto.cluster.v1.ListeningClientsRequest;
import io.roster.proto.cluster.v1.ListeningClientsResult;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.operator.MemberView;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.ConfigMapper;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The clients of all members that listen to a configuration. Thread: any. */
final class ConfigClients {

    private static final long TIMEOUT_MS = 5_000;

    /** What a call may take longer than the wait of the called server. */
    private static final long CALL_MS = 500;

    private final Membership membership;
    private final Map<String, GrpcTransport> transports;
    private final LogProgress log;
    private final ListeningClients own;

    /**
     * @param own the clients of this server
     */
    ConfigClients(Membership membership, Map<String, GrpcTransport> transports, LogProgress log, ListeningClients own) {
        this.membership = membership;
        this.transports = transports;
        this.log = log;
        this.own = own;
    }

    /** The connected members by their names. */
    private Map<String, GrpcTransport> connected() {
        Map<String, GrpcTransport> connected = new LinkedHashMap<>();
        for (MemberView member : membership.views()) {
            GrpcTransport transport = transports.get(member.name());
            if (member.state() == MemberView.State.CONNECTED && transport != null) {
                connected.put(member.name(), transport);
            }
        }
        return connected;
    }

    /** See {@link io.roster.server.operator.Members#listening}. */
    CompletableFuture<Map<String, List<ListeningClient>>> ofOthers(ConfigKey key) {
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

    private CompletableFuture<Map<String, List<ListeningClient>>> ask(ListeningClientsRequest request) {
        Map<String, CompletableFuture<List<ListeningClient>>> answers = new LinkedHashMap<>();
        connected()
                .forEach((member, transport) -> answers.put(
                        member,
                        transport
                                .listeningClients(request, TIMEOUT_MS + CALL_MS)
                                .thenApply(ConfigClients::clients)
                                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(RegistryException.of(
                                        RegistryException.Code.UNAVAILABLE,
                                        "server " + member + " has not applied the latest changes within " + TIMEOUT_MS
                                                + " ms")))));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    Map<String, List<ListeningClient>> all = new LinkedHashMap<>();
                    answers.forEach((member, clients) -> all.put(member, clients.join()));
                    return all;
                });
    }

    private static List<ListeningClient> clients(ListeningClientsResult result) {
        return result.getClientsList().stream()
                .map(each -> new ListeningClient(
                        each.getAddress(),
                        each.getApp(),
                        each.getRevision(),
                        each.getMd5(),
                        each.getGray(),
                        each.getCurrent()))
                .toList();
    }

    /** See {@link io.roster.server.operator.Members#reports}. */
    CompletableFuture<Map<String, String>> reportsOfOthers(String address, @Nullable ConfigKey key) {
        ClientReportsRequest.Builder request = ClientReportsRequest.newBuilder().setAddress(address);
        if (key != null) {
            request.setKey(ConfigMapper.stored(key));
        }
        CompletableFuture<Map<String, String>> all = CompletableFuture.completedFuture(new HashMap<>());
        for (GrpcTransport transport : connected().values()) {
            all = all.thenCombine(
                    transport
                            .clientReports(request.build(), TIMEOUT_MS)
                            .thenApply(ClientReportsResult::getReportsMap)
                            .exceptionally(unreachable -> Map.of()),
                    (found, more) -> {
                        found.putAll(more);
                        return found;
                    });
        }
        return all;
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
                throw new IllegalStateException("the log is not applied until " + request.getLogIndex());
            }
            ListeningClientsResult.Builder result = ListeningClientsResult.newBuilder();
            if (request.hasKey()) {
                own.of(ConfigMapper.key(request.getKey()))
                        .forEach(each -> result.addClientsBuilder()
                                .setAddress(each.address())
                                .setApp(each.app())
                                .setRevision(each.revision())
                                .setMd5(each.md5())
                                .setGray(each.gray())
                                .setCurrent(each.isCurrent()));
            }
            return result.build();
        });
    }
}
