// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Roster's SDK, with its defaults. */
final class SdkClient implements CallingClient {

    private static final ServiceName SERVICE = ServiceName.of(Provider.SERVICE);

    private final Task task;
    private final RosterClient client;
    private final Polling polling;
    private volatile @Nullable Polling calling;

    /** Confined to the polling thread. */
    private boolean hasStarted;

    SdkClient(Task task, boolean subscribes) {
        // A client learns the other members from the first one.
        this(
                task,
                subscribes,
                RosterClient.builder()
                        .servers(task.ports().stream()
                                .limit(task.isPinned() ? 1 : Members.SIZE)
                                .map(port -> "127.0.0.1:" + port)
                                .toArray(String[]::new)));
    }

    /** Takes the addresses and the login from a builder. */
    SdkClient(Task task, boolean subscribes, RosterClientBuilder builder) {
        this.task = task;
        client = builder.build();
        polling = new Polling(() -> {
            try {
                if (subscribes && !hasStarted) {
                    start();
                }
                show(client.selectInstances(SERVICE, true), !subscribes);
            } catch (RosterException failure) {
                if (hasStarted || !subscribes) {
                    task.view().onError("selectInstances has failed with " + failure.code());
                }
            }
        });
    }

    private void start() {
        if (task.provider() != null) {
            client.registerInstance(SERVICE, instance());
        }
        client.configs()
                .subscribe(
                        CONFIG,
                        config -> task.view()
                                .onContent(config.map(Config::content).orElse("")));
        client.subscribe(SERVICE, event -> show(event.instances(), true));
        hasStarted = true;
    }

    /** A subscriber is judged by its events alone, since a poll can overtake them. */
    private void show(List<Instance> instances, boolean isJudged) {
        if (isJudged) {
            task.view()
                    .onList(instances.stream()
                            .filter(Instance::healthy)
                            .collect(Collectors.toMap(Instance::ip, Instance::weight)));
        }
    }

    private Instance instance() {
        Provider provider = Objects.requireNonNull(task.provider());
        return Instance.builder(provider.ip, provider.port)
                .metadata(task.check().isEmpty() ? Map.of() : Map.of("roster.check", task.check()))
                .build();
    }

    @Override
    public void deregister() {
        client.deregisterInstance(SERVICE, instance());
    }

    @Override
    public void countCalls(CallCounts.Counter counter) {
        calling = new Polling(Call.PAUSE_MS, () -> {
            try {
                client.selectOneHealthyInstance(SERVICE)
                        .ifPresentOrElse(
                                chosen -> Call.failureOf(chosen.ip(), chosen.port())
                                        .ifPresent(counter::onFailure),
                                () -> counter.onFailure("no instance"));
            } catch (RosterException failure) {
                counter.onFailure(failure.toString());
            }
            counter.onCalls(1);
        });
    }

    @Override
    public void shutDown() {
        close();
    }

    @Override
    public void close() {
        Optional.ofNullable(calling).ifPresent(Polling::close);
        polling.close();
        client.close();
    }
}
