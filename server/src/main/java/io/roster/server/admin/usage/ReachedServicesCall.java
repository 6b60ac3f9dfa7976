// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.usage;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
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
import io.roster.server.worker.SharedWork;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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

    private record Change(ConfigKey key, @Nullable GrayRule rule, String gray, boolean isDeletion) {}

    /**
     * What a change reaches, for any user.
     *
     * @param addresses each service once for each of its reached addresses
     */
    private record Found(
            Answers<ObservedListeners> answers,
            Multiset<ListenerIdentity> reached,
            ListenerInstances instances,
            Multiset<ServiceName> addresses) {}

    public void addTo(UnaryMethods methods) {
        SharedWork<Change, Found> shared = new SharedWork<>(searches, this::find);
        methods.slow(
                OverviewGrpc.getListReachedServicesMethod(),
                searches,
                (request, caller) -> list(shared, request, caller));
    }

    private CompletableFuture<ListReachedServicesResponse> list(
            SharedWork<Change, Found> shared, ListReachedServicesRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        permissions.authorize(caller, Role.WRITE, key, "Overview.ListReachedServices");
        GrayRule rule = request.hasRule() ? ConfigDecoder.rule("tried", request.getRule()) : null;
        Predicate<ConfigKey> readable = permissions.readable(caller);
        Predicate<ServiceName> isShown =
                access.readable(caller).and(service -> readable.test(key.in(service.namespace())));
        return shared.call(
                caller.budgetName(),
                new Change(key, rule, request.getGray(), request.getDeletion()),
                found -> response(found, isShown));
    }

    private CompletableFuture<Found> find(Change change) {
        ConfigKey key = change.key();
        GrayRule rule = change.rule();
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
                                if (replaces(change, store.configs().resolve(key.in(namespace), client))
                                        && (rule == null || rule.matches(key, client.hosts(), client.labels()))) {
                                    reached.add(client.identity(namespace));
                                }
                            });
                            return instances
                                    .find(listening)
                                    .thenApply(owned -> new Found(all, reached, owned, addresses(reached, owned)));
                        },
                        searches);
    }

    /** Whether the change takes the place of the version that a listener gets now. */
    private boolean replaces(Change change, ResolvedConfig present) {
        ConfigKey key = change.key();
        ConfigEntry entry = present.entry();
        boolean isOfKey = entry != null && entry.key().equals(key);
        return store.configs().isOutranked(present, key)
                || (isOfKey && (change.isDeletion() || present.gray().equals(change.gray())));
    }

    private static Multiset<ServiceName> addresses(Multiset<ListenerIdentity> reached, ListenerInstances found) {
        SetMultimap<ServiceName, String> addresses = HashMultimap.create();
        reached.elementSet().stream()
                .flatMap(listener -> found.byListener().get(listener).stream())
                .forEach(each -> addresses.put(
                        StoredMapper.name(each.getService()), Text.address(each.getIp(), each.getPort())));
        return HashMultiset.create(addresses.keys());
    }

    private static ListReachedServicesResponse response(Found all, Predicate<ServiceName> isShown) {
        Answers<ObservedListeners> answers = all.answers();
        ListenerInstances found = all.instances().only(isShown);
        Set<ServiceName> services = Sets.intersection(all.addresses().elementSet(), found.services());
        ListReachedServicesResponse.Builder response = ListReachedServicesResponse.newBuilder()
                .setTotal(services.size())
                .setOtherListeners((int) all.reached().stream()
                        .filter(each -> !found.byListener().containsKey(each))
                        .count())
                .addAllSilentMembers(answers.withSilent(found.silentMembers()).silent())
                .setAwaitsReconnects(!answers.values().stream().allMatch(ObservedListeners::getComplete));
        services.stream()
                .sorted()
                .limit(MAX_SERVICES)
                .forEach(service -> response.addServicesBuilder()
                        .setService(NativeEncoder.ref(service))
                        .setInstances(all.addresses().count(service)));
        return response.build();
    }
}
