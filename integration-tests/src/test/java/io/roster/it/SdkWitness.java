// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.ServiceEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** A provider and a consumer that use the SDK. */
final class SdkWitness implements RestartWitness {

    private static final String SERVICE = "sdk";
    private static final String CONFIG = "sdk";

    private final RosterClientBuilder builder;
    private final Supplier<RosterProcess> server;
    private final RosterClient provider;
    private final RosterClient consumer;
    private final List<ServiceEvent> events = new CopyOnWriteArrayList<>();
    private final AtomicReference<Optional<String>> content = new AtomicReference<>(Optional.empty());

    /** How many events there were before the restart. */
    private volatile int before;

    /** @param server the process that runs at the moment */
    SdkWitness(RosterClientBuilder builder, Supplier<RosterProcess> server) {
        this.builder = builder;
        this.server = server;
        this.provider = builder.build();
        this.consumer = builder.build();
        provider.registerInstance(SERVICE, "10.0.0.7", 8080);
        consumer.subscribe(SERVICE, events::add);
        consumer.configs().subscribe(CONFIG, config -> content.set(config.map(Config::content)));
    }

    @Override
    public void prepare(End end) {
        await("the first list").atMost(Timeouts.EVENT).until(() -> !events.isEmpty());
        publish("before " + end);
        before = events.size();
    }

    @Override
    public void checkOutage(End end) {
        await("a stale list").atMost(Timeouts.EVENT).until(this::isStale);
        assertThat(consumer.getAllInstances(SERVICE)).hasSize(1);
    }

    @Override
    public void check(End end) {
        await("a current list").atMost(Timeouts.PROCESS).until(() -> !isStale() && events.size() > before);
        try (RosterClient newcomer = builder.build()) {
            await("the list of a new client")
                    .atMost(Timeouts.EVENT)
                    .until(() -> newcomer.getAllInstances(SERVICE).size() == 1);
        }
        server.get().awaitLine(line -> line.contains(" connected over native"));
        publish("after " + end);
        consumer.configs().delete(ConfigName.of(CONFIG));
        await("the deletion").atMost(Timeouts.PROCESS).until(content::get, Optional::isEmpty);
        assertThat(consumer.configs().get(CONFIG)).isEmpty();
        assertThat(events).allSatisfy(event -> assertThat(event.instances()).isNotEmpty());
    }

    private void publish(String next) {
        provider.configs().publish(CONFIG, next);
        await("the content").atMost(Timeouts.PROCESS).until(content::get, Optional.of(next)::equals);
    }

    private boolean isStale() {
        return events.get(events.size() - 1).isStale();
    }

    @Override
    public void close() {
        provider.close();
        consumer.close();
    }

    @Override
    public String toString() {
        return "the SDK";
    }
}
