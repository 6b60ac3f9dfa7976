// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.cluster.v1.ListenedKeys;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListeningClients;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.worker.Lane;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds which of many configurations have listeners, on any member and in any namespace that inherits them. It also
 * answers that question of the other members. Thread: any; does not block.
 */
public final class ListenerSearch {

    private final ConfigStore store;
    private final ListeningClients listeningClients;
    private final BooleanSupplier hasAllClients;
    private final Question<ListenedKeys, ListenedKeys> question;

    /** @param doubt why the other configurations may have listeners too; empty if they have none */
    record Result(Set<ConfigKey> listened, String doubt) {}

    /** @param hasAllClients false while this server starts or stops */
    public ListenerSearch(
            ConfigStore store,
            ListeningClients listeningClients,
            OtherServers others,
            BooleanSupplier hasAllClients,
            Lane searches) {
        this.store = store;
        this.listeningClients = listeningClients;
        this.hasAllClients = hasAllClients;
        Encoding<ListenedKeys> keys = Encoding.of(ListenedKeys.parser());
        this.question =
                new Question<>(others, "ListenedKeys", keys, keys, asked -> searches.submit(() -> findHere(asked)));
    }

    CompletableFuture<Result> find(Collection<ConfigKey> keys) {
        return question.askAll(ListenedKeys.newBuilder()
                        .addAllKeys(keys.stream().map(ConfigMapper::stored).toList())
                        .build())
                .thenApply(ListenerSearch::result);
    }

    private ListenedKeys findHere(ListenedKeys asked) {
        boolean wasComplete = hasAllClients.getAsBoolean();
        return ListenedKeys.newBuilder()
                .addAllKeys(asked.getKeysList().stream()
                        .filter(key -> hasListener(ConfigMapper.key(key)))
                        .toList())
                .setComplete(wasComplete && hasAllClients.getAsBoolean())
                .build();
    }

    private boolean hasListener(ConfigKey key) {
        return Stream.concat(Stream.of(key), store.configs().heirs(key))
                .anyMatch(used -> !listeningClients.of(used).isEmpty());
    }

    private static Result result(Answers<ListenedKeys> answers) {
        Set<ConfigKey> listened = answers.values().stream()
                .flatMap(answer -> answer.getKeysList().stream())
                .map(ConfigMapper::key)
                .collect(Collectors.toSet());
        boolean isComplete = answers.values().stream().allMatch(ListenedKeys::getComplete);
        return new Result(listened, isComplete ? answers.problem() : "a server is starting or stopping");
    }
}
