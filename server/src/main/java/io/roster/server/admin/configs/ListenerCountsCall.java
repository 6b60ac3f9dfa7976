// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.cluster.v1.CountedListeners;
import io.roster.proto.cluster.v1.CountedListeners.Counts;
import io.roster.proto.cluster.v1.ListenedKeys;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigListenerCounts;
import io.roster.proto.v1.CountConfigListenersRequest;
import io.roster.proto.v1.CountConfigListenersResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.Rollout;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.worker.Lane;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The call {@code Config.CountListeners}, which asks each member once for a whole page of configurations. It also answers
 * that question of the other members. Thread: any; does not block.
 */
public final class ListenerCountsCall {

    private static final int MAX_KEYS = 1_000;

    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ListeningClients clients;
    private final BooleanSupplier hasAllClients;
    private final Lane searches;
    private final NativeDecoder decoder;
    private final Question<ListenedKeys, CountedListeners> question;

    /** @param hasAllClients false while this server starts or stops */
    public ListenerCountsCall(
            ConfigStore store,
            ConfigPermissions permissions,
            ListeningClients clients,
            OtherServers others,
            BooleanSupplier hasAllClients,
            Lane searches,
            NativeDecoder decoder) {
        this.store = store;
        this.permissions = permissions;
        this.clients = clients;
        this.hasAllClients = hasAllClients;
        this.searches = searches;
        this.decoder = decoder;
        this.question = new Question<>(
                others,
                "CountListeners",
                Encoding.of(ListenedKeys.parser()),
                Encoding.of(CountedListeners.parser()),
                asked -> searches.submit(() -> countHere(asked)));
    }

    public void addTo(UnaryMethods methods) {
        methods.slow(ConfigGrpc.getCountListenersMethod(), searches, this::count);
    }

    private CompletableFuture<CountConfigListenersResponse> count(CountConfigListenersRequest request, Caller caller) {
        if (request.getKeysCount() > MAX_KEYS) {
            throw RegistryException.invalid("keys", request.getKeysCount(), "<= " + MAX_KEYS);
        }
        store.checkPresent();
        List<ConfigKey> keys = request.getKeysList().stream()
                .map(decoder::configKey)
                .distinct()
                .filter(key -> permissions.may(caller, Role.WRITE, key))
                .toList();
        return question.askAll(ListenedKeys.newBuilder()
                        .addAllKeys(keys.stream().map(ConfigMapper::stored).toList())
                        .build())
                .thenApplyAsync(answers -> response(keys, answers), searches);
    }

    private CountedListeners countHere(ListenedKeys asked) {
        CountedListeners.Builder answer = CountedListeners.newBuilder().setComplete(hasAllClients.getAsBoolean());
        asked.getKeysList().stream().map(ConfigMapper::key).forEachOrdered(key -> {
            CountedListeners.Config.Builder config = answer.addConfigsBuilder();
            Stream.concat(Stream.of(key), store.configs().heirs(key))
                    .flatMap(used -> clients.of(used).stream())
                    .forEach(each ->
                            add(each, each.isAbsent() ? config.getAbsentBuilder() : config.getConnectedBuilder()));
        });
        return answer.build();
    }

    private static void add(ListeningClient listener, Counts.Builder counts) {
        switch (listener.isCurrent() ? listener.delivery().state() : Delivery.State.PENDING) {
            case PENDING -> counts.setBehind(counts.getBehind() + 1);
            case DELIVERED -> counts.setDelivered(counts.getDelivered() + 1);
            case APPLIED -> counts.setApplied(counts.getApplied() + 1);
            case REJECTED -> counts.setRejected(counts.getRejected() + 1);
            case NEEDS_RESTART -> counts.setNeedsRestart(counts.getNeedsRestart() + 1);
        }
    }

    private CountConfigListenersResponse response(List<ConfigKey> keys, Answers<CountedListeners> answers) {
        CountConfigListenersResponse.Builder response = CountConfigListenersResponse.newBuilder()
                .addAllSilentMembers(answers.silent())
                .setAwaitsReconnects(!answers.values().stream().allMatch(CountedListeners::getComplete));
        for (int i = 0; i < keys.size(); i++) {
            int index = i;
            List<CountedListeners.Config> parts = answers.values().stream()
                    .map(each -> each.getConfigs(index))
                    .toList();
            ConfigEntry entry = store.configs().find(keys.get(i));
            Rollout running = entry == null ? null : entry.runningRollout();
            // An absent listener may be connected to another member, so it counts only if none is connected.
            boolean hasConnected = parts.stream().anyMatch(CountedListeners.Config::hasConnected);
            response.addConfigs(sum(
                            parts,
                            hasConnected ? CountedListeners.Config::getConnected : CountedListeners.Config::getAbsent)
                    .setKey(ConfigEncoder.key(keys.get(i)))
                    .setRollingOut(entry != null && entry.isRollingOut())
                    .setRolloutPaused(running != null && running.progress().pause() != null));
        }
        return response.build();
    }

    private static ConfigListenerCounts.Builder sum(
            List<CountedListeners.Config> parts, Function<CountedListeners.Config, Counts> counted) {
        ConfigListenerCounts.Builder sum = ConfigListenerCounts.newBuilder();
        parts.stream()
                .map(counted)
                .forEach(each -> sum.setBehind(sum.getBehind() + each.getBehind())
                        .setDelivered(sum.getDelivered() + each.getDelivered())
                        .setApplied(sum.getApplied() + each.getApplied())
                        .setRejected(sum.getRejected() + each.getRejected())
                        .setNeedsRestart(sum.getNeedsRestart() + each.getNeedsRestart()));
        return sum;
    }
}
