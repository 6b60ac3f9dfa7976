// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.ListConfigListenersResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.GrayRule;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListeningClient;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import io.roster.server.worker.SharedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The call {@code Config.ListListeners}. Thread: any. */
public record ListenersCall(
        ConfigStore store,
        ConfigPermissions permissions,
        AccessControl access,
        ClusterListeners listeners,
        ListenerInstances.Finder instances,
        Lane searches,
        NativeDecoder decoder) {

    private static final int MAX_NAMESPACES = 100;

    /** The listeners of a configuration and their instances, for any user. */
    private record Found(Answers<List<ListeningClient>> listeners, ListenerInstances instances) {}

    public void addTo(UnaryMethods methods) {
        SharedWork<ConfigKey, Found> shared = new SharedWork<>(searches, this::find);
        methods.slow(ConfigGrpc.getListListenersMethod(), searches, (request, caller) -> list(shared, request, caller));
    }

    private CompletableFuture<ListConfigListenersResponse> list(
            SharedWork<ConfigKey, Found> shared, ListConfigListenersRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        permissions.authorize(caller, Role.WRITE, key, "Config.ListListeners");
        GrayRule rule = request.hasRule() ? ConfigDecoder.rule("tried", request.getRule()) : null;
        List<String> inheriting = store.configs()
                .heirs(key)
                .filter(each -> permissions.readable(caller).test(each))
                .map(ConfigKey::namespace)
                .sorted()
                .limit(MAX_NAMESPACES)
                .toList();
        return shared.call(
                caller.budgetName(),
                key,
                found -> response(
                                key, rule, found.listeners(), found.instances().only(access.readable(caller)))
                        .addAllInheritingNamespaces(inheriting)
                        .build());
    }

    private CompletableFuture<Found> find(ConfigKey key) {
        return listeners
                .listening(key)
                .thenComposeAsync(
                        all -> instances.find(identities(key, all)).thenApply(owned -> new Found(all, owned)),
                        searches);
    }

    private static Set<ListenerIdentity> identities(ConfigKey key, Answers<List<ListeningClient>> answers) {
        return answers.values().stream()
                .flatMap(List::stream)
                .map(each -> each.client().identity(key.namespace()))
                .collect(Collectors.toSet());
    }

    private static ListConfigListenersResponse.Builder response(
            ConfigKey key,
            @Nullable GrayRule rule,
            Answers<List<ListeningClient>> answers,
            ListenerInstances instances) {
        List<ConfigListener> all = new ArrayList<>();
        Predicate<ListeningClient> isShown =
                ListeningClient.notReplacedIn(answers.values().stream().flatMap(List::stream));
        answers.byServer()
                .forEach((server, clients) -> clients.stream()
                        .filter(isShown)
                        .forEach(each -> all.add(ListenerEncoder.listener(each)
                                .setName(instances.message(each.client().identity(key.namespace())))
                                .setServer(server)
                                .setReached(rule != null
                                        && rule.matches(
                                                key, each.hosts(), each.client().labels()))
                                .build())));
        all.sort(ListenerEncoder.PROBLEMS_FIRST);
        Answers<?> both = answers.withSilent(instances.silentMembers());
        return ListConfigListenersResponse.newBuilder()
                .addAllListeners(all)
                .setProblem(both.problem())
                .addAllSilentMembers(both.silent())
                .setBehind((int) all.stream().filter(each -> !each.getCurrent()).count());
    }
}
