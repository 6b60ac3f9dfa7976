// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.cluster.v1.OutdatedListeners;
import io.roster.proto.cluster.v1.OutdatedListenersRequest;
import io.roster.proto.v1.ListenerName;
import io.roster.proto.v1.OutdatedClient;
import io.roster.proto.v1.OutdatedClientList;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.loop.ServerClock;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Names the clients of all members that do not use their current version. Nothing is stored: clients repeat their reports after a reconnect. Thread: any; no method blocks. */
public final class OutdatedClients {

    /** The console and waiting commands repeat these searches. */
    private static final Purpose SEARCHES = new Purpose("outdated-clients", "searches", 2, 1_000);

    private static final int MAX_SHOWN = 100;

    private final ConfigPermissions permissions;
    private final AccessControl access;
    private final ListenerInstances.Finder instances;
    private final Lane lane;
    private final Question<OutdatedListenersRequest, OutdatedListeners> question;

    private record Found(ConfigKey key, ListenerIdentity client, OutdatedClient.Cause cause, List<String> properties) {

        static Found of(OutdatedListeners.Entry sent) {
            ConfigKey key = ConfigMapper.key(sent.getKey());
            ListeningClient listener = ListenerMapper.listener(sent.getListener());
            return new Found(
                    key,
                    listener.client().identity(key.namespace()),
                    sent.getCause(),
                    listener.delivery().restartProperties());
        }

        OutdatedClient message(ListenerInstances names) {
            ListenerName name = names.message(client);
            return OutdatedClient.newBuilder()
                    .setConfig(ConfigEncoder.key(key))
                    .setApp(name.getApp())
                    .setGuessed(name.getGuessed())
                    .setAddress(name.getAddress())
                    .setCause(cause)
                    .addAllRestartProperties(properties)
                    .build();
        }
    }

    public OutdatedClients(
            ConfigStore store,
            ListeningClients clients,
            ConfigPermissions permissions,
            AccessControl access,
            ListenerInstances.Finder instances,
            OtherServers others,
            ServerClock clock,
            Workers workers) {
        this.permissions = permissions;
        this.access = access;
        this.instances = instances;
        this.lane = workers.open(SEARCHES);
        this.question = new Question<>(
                others,
                "FindOutdatedListeners",
                Encoding.of(OutdatedListenersRequest.parser()),
                Encoding.of(OutdatedListeners.parser()),
                request -> lane.submit(
                        () -> new OutdatedSearch(store.configs(), clients, clock.wallClockMs()).run(request)));
    }

    /**
     * The clients that need a restart, or keep rolled back content.
     *
     * @param namespace empty for all
     */
    public CompletableFuture<OutdatedClientList> problems(Caller caller, String namespace, boolean isWholeCluster) {
        var request =
                OutdatedListenersRequest.newBuilder().setNamespace(namespace).build();
        CompletableFuture<Answers<OutdatedListeners>> answers = isWholeCluster
                ? question.askAll(request)
                : question.askHere(request).thenApply(Answers.<OutdatedListeners>none()::withOwn);
        return answers.thenComposeAsync(found -> list(caller, found), lane.of(caller.budgetName()));
    }

    /** The same for a configuration whose rollout has ended, with the clients that reject it or have yet to report. */
    public CompletableFuture<OutdatedClientList> afterRollout(Caller caller, ConfigKey key) {
        var request = OutdatedListenersRequest.newBuilder()
                .setEndedRollout(ConfigMapper.stored(key))
                .build();
        return question.askAll(request).thenComposeAsync(found -> list(caller, found), lane.of(caller.budgetName()));
    }

    private CompletableFuture<OutdatedClientList> list(Caller caller, Answers<OutdatedListeners> answers) {
        List<Found> all = answers.values().stream()
                .flatMap(each -> each.getEntriesList().stream())
                .map(Found::of)
                .filter(each -> each.cause() != OutdatedClient.Cause.UNRECOGNIZED
                        && permissions.may(caller, Role.OPERATE, each.key()))
                .distinct()
                .sorted(Comparator.comparing(Found::cause)
                        .thenComparing(Found::key)
                        .thenComparing(each -> each.client().toString())
                        .thenComparing(each -> each.client().process()))
                .toList();
        List<Found> shown = all.stream().limit(MAX_SHOWN).toList();
        return instances
                .find(shown.stream().map(Found::client).collect(Collectors.toSet()))
                // A server that is too busy for this search still names the hosts.
                .exceptionally(busy -> ListenerInstances.NONE)
                .thenApplyAsync(
                        found -> {
                            ListenerInstances names = found.only(access.readable(caller));
                            return OutdatedClientList.newBuilder()
                                    .addAllClients(shown.stream()
                                            .map(each -> each.message(names))
                                            .toList())
                                    .setTotal(all.size())
                                    .setTruncated(answers.values().stream().anyMatch(OutdatedListeners::getTruncated))
                                    .addAllSilentMembers(answers.silent())
                                    .build();
                        },
                        lane);
    }
}
