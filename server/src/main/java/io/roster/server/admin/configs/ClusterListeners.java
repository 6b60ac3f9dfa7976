// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.cluster.v1.ListenedConfigs;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.worker.Lane;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists the listeners of configurations on all members. Thread: any; no method blocks. */
public final class ClusterListeners {

    private final ListeningClients clients;
    private final ConfigPermissions permissions;
    private final AccessControl access;
    private final OtherServers others;
    private final Question<String, ListenedConfigs> listened;

    /** @param clients those of this server */
    public ClusterListeners(
            ListeningClients clients,
            ConfigPermissions permissions,
            AccessControl access,
            OtherServers others,
            Lane searches) {
        this.clients = clients;
        this.permissions = permissions;
        this.access = access;
        this.others = others;
        this.listened = new Question<>(
                others,
                "ListenedConfigs",
                Encoding.TEXT,
                Encoding.of(ListenedConfigs.parser()),
                address -> searches.submit(() -> listenedHere(address)));
    }

    /** The clients of all servers that listen to a configuration, by the names of their servers. */
    public CompletableFuture<Answers<List<ListeningClient>>> listening(Caller caller, ConfigKey key, String action) {
        permissions.authorize(caller, Role.WRITE, key, action);
        return listening(key);
    }

    /** The same for use within the server. Needs no permission. */
    public CompletableFuture<Answers<List<ListeningClient>>> listening(ConfigKey key) {
        return others.listening(key).thenApply(answers -> answers.withOwn(clients.of(key)));
    }

    /**
     * What the clients at an address report about themselves; see {@link ListeningClients#reports}.
     *
     * @param isWholeCluster whether to ask the clients of all servers, or only those of this one
     */
    public CompletableFuture<Answers<Map<String, String>>> reports(
            Caller caller, String address, @Nullable ConfigKey key, boolean isWholeCluster, String action) {
        access.authorizeAll(caller, Role.OPERATE, action);
        if (key != null) {
            permissions.authorize(caller, Role.READ, key, action);
        }
        CompletableFuture<Map<String, String>> own = clients.reports(address, key);
        return isWholeCluster
                ? others.reports(address, key).thenCombine(own, Answers::withOwn)
                : own.thenApply(Answers.<Map<String, String>>none()::withOwn);
    }

    /** The configurations that the clients at an address listen to, with the MD5 they have. Needs no permission. */
    public CompletableFuture<Answers<Map<ConfigKey, String>>> listenedAt(String address) {
        return listened.askAll(address).thenApply(answers -> answers.map((member, answer) -> digests(answer)));
    }

    private ListenedConfigs listenedHere(String address) {
        ListenedConfigs.Builder all = ListenedConfigs.newBuilder();
        clients.at(address)
                .forEach((key, client) ->
                        all.addEntriesBuilder().setKey(ConfigMapper.stored(key)).setMd5(client.md5()));
        return all.build();
    }

    private static Map<ConfigKey, String> digests(ListenedConfigs answer) {
        return answer.getEntriesList().stream()
                .collect(Collectors.toMap(each -> ConfigMapper.key(each.getKey()), ListenedConfigs.Entry::getMd5));
    }
}
