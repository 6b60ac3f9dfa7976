// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A listener that does what a content says. It rejects one with {@code bad}, never reports on one with {@code hang},
 * disconnects at one with {@code crash}, needs a restart for one with {@code restart},
 * and applies any other.
 */
final class JudgingListener implements StreamObserver<ConfigEvent>, AutoCloseable {

    private final ConfigGrpc.ConfigStub configs;
    private final ConfigKey key;
    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final Context.CancellableContext call = Context.current().withCancellation();
    private final CompletableFuture<Boolean> watching = new CompletableFuture<>();

    /** Returns when the server has the watch. The listener has the label {@code app}. */
    JudgingListener(Site site, String name, String app) {
        configs = ConfigGrpc.newStub(site.configs().getChannel());
        key = Site.config(name);
        call.run(() -> configs.watch(
                WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder()
                                .setNamespace(key.getNamespace())
                                .setDataId(key.getDataId()))
                        .putLabels("app", app)
                        .setWatchId(id)
                        .build(),
                this));
        watching.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Override
    public void onNext(ConfigEvent event) {
        Configuration config = event.getConfig();
        String content = config.getContent();
        if (content.contains("crash")) {
            close();
        } else if (!content.isEmpty() && !content.contains("hang")) {
            configs.acknowledge(
                    AcknowledgeConfigRequest.newBuilder()
                            .setKey(key)
                            .setWatchId(id)
                            .setRevision(config.getRevision())
                            .addAllRestartProperties(content.contains("restart") ? List.of("pool") : List.of())
                            .setError(content.contains("bad") ? "pool is too large" : "")
                            .build(),
                    new ReceivedStream<>());
        }
        watching.complete(true);
    }

    @Override
    public void onError(Throwable failure) {
        watching.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        watching.complete(true);
    }

    @Override
    public void close() {
        call.cancel(null);
    }
}
