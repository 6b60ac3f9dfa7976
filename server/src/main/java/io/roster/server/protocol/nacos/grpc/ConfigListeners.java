// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.WaitingClients;
import io.roster.server.loop.EventLoop;
import io.roster.server.operator.ConfigOperations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the clients that listen to a configuration. Thread: any. */
final class ConfigListeners implements ConfigListener, ListeningClients.Source {

    /** Takes about 10 ms. Smaller groups would take turns with the requests of the clients that are notified already. */
    private static final int CLIENTS_AT_ONCE = 1_000;

    /** The most clients that are asked for a report at once; each report has up to 64 KiB. */
    private static final int MAX_REPORTS = 100;

    private final ConfigOperations configs;

    private final WaitingClients<ConfigListening> all = new WaitingClients<>();

    ConfigListeners(ConfigOperations configs) {
        this.configs = configs;
    }

    WaitingClients<ConfigListening> waiting() {
        return all;
    }

    @Override
    public void onChange(ConfigKey key) {

        Map<EventLoop, List<ConfigListening>> byLoop = new HashMap<>();
        for (ConfigListening client : all.of(key).keySet()) {
            byLoop.computeIfAbsent(client.loop(), loop -> new ArrayList<>()).add(client);
        }
        // If each client had a task of its own, the first ones would read the content before the last ones are
        // notified.
        byLoop.forEach((loop, clients) -> loop.execute(() -> loop.forEachInSlices(
                clients.iterator(),
                CLIENTS_AT_ONCE,
                client -> {
                    client.onChange(key);
                },
                () -> {})));
    }

    @Override
    public String protocol() {
        return "nacos-grpc";
    }

    @Override
    public long count() {
        return all.count();
    }

    @Override
    public Set<ConfigKey> keys() {
        return all.keys();
    }

    @Override
    public CompletableFuture<Map<String, String>> reports(String address, @Nullable ConfigKey key) {
        List<CompletableFuture<Map<String, String>>> answers = all.all()
                .filter(client -> client.address().equals(address))
                .distinct()
                .limit(MAX_REPORTS)
                .map(client -> client.report(key))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    Map<String, String> reports = new HashMap<>();
                    answers.forEach(answer -> reports.putAll(answer.join()));
                    return reports;
                });
    }

    @Override
    public void forEach(ConfigKey key, Consumer<ListeningClient> visitor) {
        ConfigEntry entry = configs.all().find(key);
        all.of(key).forEach((listening, md5) -> visitor.accept(listening.describe(entry, md5)));
    }
}
