// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.FailingInstances;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.state.CheckFailures;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Sends the failed health checks of persistent instances to a member that starts. Thread: any. */
public final class SharedFailures {

    private final Registry registry;
    private final Question<FailingInstances, FailingInstances> question;

    /** This server answers only while {@code hasData} says that it has the persistent instances. */
    public SharedFailures(OtherServers others, Registry registry, ActiveChecks checks, BooleanSupplier hasData) {
        this.registry = registry;
        Encoding<FailingInstances> encoding = Encoding.of(FailingInstances.parser());
        this.question = new Question<>(
                others, "FailingInstances", encoding, encoding, any -> own(checks, hasData.getAsBoolean()));
    }

    private static CompletableFuture<FailingInstances> own(ActiveChecks checks, boolean hasData) {
        FailingInstances.Builder answer = FailingInstances.newBuilder().setKnown(checks.hasStarted() && hasData);
        return checks.persistentFailures().thenApply(failures -> {
            failures.forEach(each -> answer.addResultsBuilder()
                    .setService(StoredMapper.name(each.service()))
                    .setInstance(StoredMapper.key(each.key()))
                    .setFailing(true));
            return answer.build();
        });
    }

    /** Replaces what this server has saved, if a running member answers. Called before it accepts clients. */
    public CompletableFuture<Void> fetch() {
        return question.askOthers(FailingInstances.getDefaultInstance()).thenAccept(answers -> {
            if (answers.values().stream().anyMatch(FailingInstances::getKnown)) {
                List<CheckFailures.Failure> all = answers.values().stream()
                        .flatMap(each -> each.getResultsList().stream())
                        .map(each -> new CheckFailures.Failure(
                                StoredMapper.name(each.getService()), StoredMapper.key(each.getInstance())))
                        .distinct()
                        .toList();
                registry.shards()
                        .forEach(shard ->
                                shard.loop().execute(() -> shard.failures().replacePersistent(all)));
            }
        });
    }

    /** The same for a server that gets its durable data while it runs. Completes when the lists have the failures. */
    public CompletableFuture<?> fetchLate(boolean areChecksOn) {
        return fetch().thenCompose(fetched -> {
            registry.shards()
                    .forEach(
                            shard -> shard.loop().execute(() -> shard.failures().restore(areChecksOn)));
            return registry.whenPublished();
        });
    }
}
