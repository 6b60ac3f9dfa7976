// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.model.ServiceName;
import io.roster.server.push.SubscriptionView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks all other members, and names those that do not answer. A new question goes through {@link #call}; the other
 * methods have messages of their own because members of the previous release expect them. Thread: any.
 */
public interface OtherServers {

    OtherServers NONE = new OtherServers() {};

    /** Makes a call that only reads, and returns the encoded responses by the names of the servers. */
    default CompletableFuture<Answers<byte[]>> call(String method, byte[] request) {
        return CompletableFuture.completedFuture(Answers.none());
    }

    /** The same with a time-out of its own. */
    default CompletableFuture<Answers<byte[]>> call(String method, byte[] request, long timeoutMs) {
        return call(method, request);
    }

    /** Answers each {@link #call} of the others from now on. */
    default void answer(String method, Function<byte[], CompletableFuture<byte[]>> own) {}

    default CompletableFuture<Answers<List<SubscriptionView>>> subscribers(ServiceName service) {
        return CompletableFuture.completedFuture(Answers.none());
    }

    /**
     * The clients that listen to a configuration. Each server first applies all changes of configurations that this one
     * has applied; fails with UNAVAILABLE if a connected one does not.
     */
    default CompletableFuture<Answers<List<ListeningClient>>> listening(ConfigKey key) {
        return CompletableFuture.completedFuture(Answers.none());
    }

    /**
     * Waits until the connected members have applied as much of the Raft log as this server. A member answers false if
     * it has not within a few seconds. Never fails.
     */
    default CompletableFuture<Answers<Boolean>> awaitApplied() {
        return CompletableFuture.completedFuture(Answers.none());
    }

    /** What clients report about themselves; see {@link io.roster.server.config.ListeningClients#reports}. */
    default CompletableFuture<Answers<Map<String, String>>> reports(String address, @Nullable ConfigKey key) {
        return CompletableFuture.completedFuture(Answers.none());
    }

    /** Sends a decision about suspended evictions. Each server answers whether it had any. */
    default CompletableFuture<Answers<Boolean>> resolve(ResolveHeldRemovals decision) {
        return CompletableFuture.completedFuture(Answers.none());
    }
}
