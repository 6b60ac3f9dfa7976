// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.cluster.v1.ListenedKeys;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.ServerState;
import io.roster.server.cluster.ask.ListenerMapper;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigKey;
import io.roster.server.storage.ConfigMapper;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds which of many configurations have listeners, on any member and in any namespace that inherits them. It also
 * answers that question of the other members. Thread: any; does not block.
 */
final class ListenerSearch {

    private static final String METHOD = "ListenedKeys";

    private final AdminContext context;
    private final ConfigOperations configs;

    /** @param doubt why the other configurations may have listeners too; empty if they have none */
    record Result(Set<ConfigKey> listened, String doubt) {}

    ListenerSearch(AdminContext context, ConfigOperations configs) {
        this.context = context;
        this.configs = configs;
        context.members().others().answer(METHOD, sent -> findHere(parse(sent)).thenApply(ListenedKeys::toByteArray));
    }

    CompletableFuture<Result> find(Collection<ConfigKey> keys) {
        ListenedKeys question = ListenedKeys.newBuilder()
                .addAllKeys(keys.stream().map(ConfigMapper::stored).toList())
                .build();
        return context.members()
                .others()
                .call(METHOD, question.toByteArray())
                .thenCombineAsync(
                        findHere(question),
                        (others, here) ->
                                result(others.map((member, sent) -> parse(sent)).withOwn(here)),
                        configs.searches());
    }

    private static ListenedKeys parse(byte[] sent) {
        return ListenerMapper.parse(ListenedKeys.parser(), sent);
    }

    private CompletableFuture<ListenedKeys> findHere(ListenedKeys question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    boolean wasComplete = isComplete();
                    return ListenedKeys.newBuilder()
                            .addAllKeys(question.getKeysList().stream()
                                    .filter(key -> hasListener(ConfigMapper.key(key)))
                                    .toList())
                            .setComplete(wasComplete && isComplete())
                            .build();
                },
                configs.searches());
    }

    private boolean isComplete() {
        return context.server().state().get() == ServerState.READY
                && context.startupGrace().isOver();
    }

    private boolean hasListener(ConfigKey key) {
        return Stream.concat(Stream.of(key), configs.all().heirs(key))
                .anyMatch(used -> !configs.clients().of(used).isEmpty());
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
