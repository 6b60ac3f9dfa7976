// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.usage;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.proto.v1.ListReachedServicesRequest;
import io.roster.proto.v1.ListReachedServicesResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.ConfigDecoder;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ListenerInstances;
import io.roster.server.admin.configs.ListenerObserver;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.GrayRule;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The call {@code Overview.ListReachedServices}. It names no client, so every publisher may use it. Thread: any. */
public record ReachedServicesCall(
        ConfigStore store,
        ConfigPermissions permissions,
        AccessControl access,
        ListenerObserver listeners,
        ListenerInstances.Finder instances,
        Lane searches,
        NativeDecoder decoder) {

    private static final int MAX_SERVICES = 100;

    public void addTo(UnaryMethods methods) {
        methods.slow(OverviewGrpc.getListReachedServicesMethod(), searches, this::list);
    }

    private CompletableFuture<ListReachedServicesResponse> list(ListReachedServicesRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        permissions.authorize(caller, Role.WRITE, key, "Overview.ListReachedServices");
        GrayRule rule = request.hasRule() ? ConfigDecoder.rule("tried", request.getRule()) : null;
        Predicate<ConfigKey> readable = permissions.readable(caller);
        Predicate<ServiceName> isShown =
                access.readable(caller).and(service -> readable.test(key.in(service.namespace())));
        return listeners
                .askOthers(key)
                .thenComposeAsync(
                        others -> {
                            Answers<ObservedListeners> all =
                                    others.withOwn(listeners.listenersHere(key).build());
                            Set<ListenerIdentity> listening = new HashSet<>();
                            Multiset<ListenerIdentity> reached = HashMultiset.create();
                            ListenerObserver.byNamespace(all).forEach((namespace, listener) -> {
                                ConfigClient client = listener.client();
                                listening.add(client.identity(namespace));
                                if (replaces(request, key, store.configs().resolve(key.in(namespace), client))
                                        && (rule == null || rule.matches(key, client.hosts(), client.labels()))) {
                                    reached.add(client.identity(namespace));
                                }
                            });
                            return instances
                                    .find(listening)
                                    .thenApply(found -> response(all, reached, found.only(isShown)));
                        },
                        searches);
    }

    /** Whether the change takes the place of the version that a listener gets now. */
    private boolean replaces(ListReachedServicesRequest change, ConfigKey key, ResolvedConfig present) {
        ConfigEntry entry = present.entry();
        boolean isOfKey = entry != null && entry.key().equals(key);
        return store.configs().isOutranked(present, key)
                || (isOfKey && (change.getDeletion() || present.gray().equals(change.getGray())));
    }

    private static ListReachedServicesResponse response(
            Answers<ObservedListeners> answers, Multiset<ListenerIdentity> reached, ListenerInstances found) {
        SetMultimap<ServiceName, String> addresses = HashMultimap.create();
        reached.elementSet().stream()
                .flatMap(listener -> found.byListener().get(listener).stream())
                .forEach(each -> addresses.put(
                        StoredMapper.name(each.getService()), Text.address(each.getIp(), each.getPort())));
        ListReachedServicesResponse.Builder response = ListReachedServicesResponse.newBuilder()
                .setTotal(addresses.keySet().size())
                .setOtherListeners((int) reached.stream()
                        .filter(each -> !found.byListener().containsKey(each))
                        .count())
                .addAllSilentMembers(answers.withSilent(found.silentMembers()).silent())
                .setAwaitsReconnects(!answers.values().stream().allMatch(ObservedListeners::getComplete));
        addresses.keySet().stream()
                .sorted()
                .limit(MAX_SERVICES)
                .forEach(service -> response.addServicesBuilder()
                        .setService(NativeEncoder.ref(service))
                        .setInstances(addresses.get(service).size()));
        return response.build();
    }
}
