// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.roster.client.ClientMetrics;
import io.roster.spring.internal.imports.ImportedConfig;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The application's metrics about Roster. None has a name as its tag, so their number is fixed. Thread: any. */
record RosterMetrics(ClientState state) implements MeterBinder {

    private static final Map<String, Predicate<ImportedConfig.Status>> PROBLEMS = Map.of(
            "unread", each -> !each.isRead(),
            "stale", each -> each.cacheAge().isPresent(),
            "rejected", each -> each.rejection().isPresent(),
            "ciphertext", each -> !each.sealedProperties().isEmpty(),
            "needs_restart", each -> !each.restartProperties().isEmpty());

    @Override
    public void bindTo(MeterRegistry registry) {
        ClientMetrics client = state.client().metrics();
        Gauge.builder("roster.client.connected", () -> state.isConnected() ? 1 : 0)
                .description("1 while all connections to Roster are open, else 0")
                .register(registry);
        FunctionCounter.builder("roster.client.disconnects", client, ClientMetrics::disconnects)
                .description("Connections to Roster that the application's client has lost")
                .register(registry);
        FunctionCounter.builder("roster.client.timeouts", client, ClientMetrics::timeouts)
                .description("Operations of the application's client that have timed out")
                .register(registry);
        TimeGauge.builder("roster.client.cache.age", () -> state.cacheAge().toMillis(), TimeUnit.MILLISECONDS)
                .description(
                        "Age of the oldest imported configuration or instance list that is served from the local cache")
                .register(registry);
        Gauge.builder("roster.client.lists.stale", client::staleLists)
                .description("Subscribed instance lists that may be out of date")
                .register(registry);
        FunctionCounter.builder("roster.client.config.rejections", state, ClientState::rejections)
                .description("Versions of imported configurations that the application has rejected")
                .register(registry);
        PROBLEMS.forEach((problem, applies) -> Gauge.builder(
                        "roster.client.config.problems",
                        () -> state.imports().stream().filter(applies).count())
                .description("Imported configurations that currently have the problem in the tag")
                .tag("problem", problem)
                .register(registry));
    }
}
