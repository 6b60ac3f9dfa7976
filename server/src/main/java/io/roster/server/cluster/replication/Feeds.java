// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The outgoing replication streams of this server: one {@link Feed} for each shard. Thread: any. */
public final class Feeds {

    private final List<Feed> all;

    Feeds(Registry registry, Supplier<Beacon> beacon) {
        this.all = IntStream.range(0, registry.shards().size())
                .mapToObj(part -> new Feed(registry, part, beacon))
                .toList();
    }

    List<Feed> all() {
        return all;
    }

    Feed of(ServiceName service) {
        return all.get(service.slice() % all.size());
    }

    /** Waits until a change is visible on all connected members; see {@link Feed#confirm}. On the service's loop. */
    public void confirm(ServiceName service, Consumer<@Nullable String> done) {
        of(service).confirm(done);
    }

    /**
     * Completes when all connected members list what this server's clients have registered in a service until now: with
     * an empty string, or with the reason why they do not.
     */
    public CompletableFuture<String> confirmed(ServiceName service) {
        CompletableFuture<String> result = new CompletableFuture<>();
        of(service)
                .shard()
                .loop()
                .execute(() -> confirm(service, problem -> result.complete(problem == null ? "" : problem)));
        return result;
    }
}
