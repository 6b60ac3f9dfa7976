// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.loop.Threads;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A process that watches a configuration and reports on each version, as the SDK does. All connect from one address, as
 * behind a proxy, and report their own. Thread: any.
 */
final class ProxiedProgram {

    private static final AtomicLong LAST_ID = new AtomicLong();

    private final ConfigKey key;
    private final String app;
    private final String host;
    private final String rejected;
    private final List<String> contents = new CopyOnWriteArrayList<>();

    /** @param rejected the content that it rejects */
    ProxiedProgram(String name, String app, String host, String rejected) {
        this.key = Site.config(name);
        this.app = app;
        this.host = host;
        this.rejected = rejected;
    }

    /** Watches with the site's present token until the site is closed. Returns after the first event. */
    ProxiedProgram connect(Site site) {
        ConfigGrpc.ConfigBlockingStub server = site.configs();
        long id = LAST_ID.incrementAndGet();
        Iterator<ConfigEvent> events = server.watch(WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigSelector.newBuilder()
                        .setNamespace(key.getNamespace())
                        .setDataId(key.getDataId()))
                .putLabels("app", app)
                .setClientIp(host)
                .setProcess("on-" + host)
                .setWatchId(id)
                .build());
        Consumer<ConfigEvent> report = event -> {
            if (event.hasConfig()) {
                Configuration version = event.getConfig();
                contents.add(version.getContent());
                server.acknowledge(AcknowledgeConfigRequest.newBuilder()
                        .setWatchId(id)
                        .setKey(key)
                        .setRevision(version.getRevision())
                        .setError(version.getContent().equals(rejected) ? "pool is too small" : "")
                        .build());
            }
        };
        report.accept(events.next());
        var unused = CompletableFuture.runAsync(() -> events.forEachRemaining(report), Threads.oneEach("watch"));
        return this;
    }

    boolean hasReceived(String content) {
        return contents.contains(content);
    }

    void awaitContent(String content) {
        Site.eventually(() -> assertThat(List.copyOf(contents)).endsWith(content));
    }
}
