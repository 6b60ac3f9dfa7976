// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.namespaces;

import io.roster.proto.v1.GetNamespaceUseRequest;
import io.roster.proto.v1.NamespaceUse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.client.ClientInfo;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ListeningClients;
import io.roster.server.push.Fanouts;
import io.roster.server.push.SubscriptionView;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds the clients of all members that subscribe or listen in a namespace. Thread: any. */
public final class NamespaceClients {

    private static final int MAX_PER_SERVER = 100;
    private static final Comparator<Identity> ORDER = Comparator.comparing(Identity::app)
            .thenComparing(Identity::host)
            .thenComparing(Identity::process)
            .thenComparing(Identity::user);

    /** These look through all subscribers and listeners of a namespace. */
    private static final Purpose SCANS = new Purpose("namespace-scans", "searches", 2, 1_000);

    private final ListeningClients listeningClients;
    private final Question<GetNamespaceUseRequest, NamespaceUse> question;

    private record Identity(String app, String host, String process, String user) {
        Identity {
            app = ClientInfo.isAppName(app) ? app : "";
        }

        NamespaceUse.Client.Builder encoded() {
            return NamespaceUse.Client.newBuilder()
                    .setApp(app)
                    .setHost(host)
                    .setProcess(process)
                    .setUser(user);
        }
    }

    public NamespaceClients(Fanouts fanouts, ListeningClients listeningClients, OtherServers others, Workers workers) {
        this.listeningClients = listeningClients;
        Lane lane = workers.open(SCANS);
        this.question = Question.of(
                others,
                OperatorGrpc.getGetNamespaceUseMethod(),
                request -> fanouts.subscribersIn(request.getId())
                        .thenApplyAsync(
                                subscribers -> here(request.getId(), subscribers), lane.ofNamespace(request.getId())));
    }

    /** The caller must be authorized already. */
    CompletableFuture<NamespaceUse> of(String namespace) {
        return question.askAll(
                        GetNamespaceUseRequest.newBuilder().setId(namespace).build())
                .thenApply(answers -> {
                    NamespaceUse.Builder all = NamespaceUse.newBuilder()
                            .setProblem(answers.problem())
                            .addAllSilentMembers(answers.silent());
                    answers.byServer().forEach((server, use) -> {
                        use.getClientsList()
                                .forEach(client ->
                                        all.addClients(client.toBuilder().setServer(server)));
                        all.setOmitted(all.getOmitted() + use.getOmitted());
                    });
                    return all.build();
                });
    }

    private NamespaceUse here(String namespace, List<SubscriptionView> subscribers) {
        Map<Identity, NamespaceUse.Client.Builder> clients = new TreeMap<>(ORDER);
        for (SubscriptionView each : subscribers) {
            ClientInfo info = each.client().info();
            Identity identity =
                    new Identity(each.client().application(), info.ownHost(), info.process(), info.principal());
            clients.computeIfAbsent(identity, Identity::encoded)
                    .setService(each.service().name());
        }
        listeningClients.in(namespace).forEach((client, dataId) -> {
            Identity identity = new Identity(client.app(), client.hosts().own(), client.process(), client.user());
            clients.computeIfAbsent(identity, Identity::encoded).setConfig(dataId);
        });
        NamespaceUse.Builder use = NamespaceUse.newBuilder();
        clients.values().stream().limit(MAX_PER_SERVER).forEach(use::addClients);
        return use.setOmitted(clients.size() - use.getClientsCount()).build();
    }
}
