// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.collect.Maps;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.ClientSending;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MoveStatus.State;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.plan.ClientSelection;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceConnector;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.migration.sync.SyncItem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Starts, stops and expects a cut-over, with the rules of {@link MigrationOperations}. */
public final class CutOver {
    private static final int DEFAULT_BATCH = 50;

    private static final int MAX_BATCH = 1_000;

    private static final int MAX_EXPECTED_MINUTES = 60;

    /** One runs at a time, but one that was stopped may wait for its last batch for 40 s. Further ones start later. */
    private static final Purpose RUNS = new Purpose("migration-cut-over", "cut-overs", 8, 100);

    private final Lane lane;
    private final Supplier<MigrationRunner> runner;
    private final StatusReader reader;
    private final SelectedClients selected;
    private final LocalAddresses addresses;
    private final SourceConnector connector;
    private final Registry registry;
    private final LocalServices localServices;
    private final Members members;

    public CutOver(
            Supplier<MigrationRunner> runner,
            StatusReader reader,
            SelectedClients selected,
            LocalAddresses addresses,
            SourceConnector connector,
            Registry registry,
            LocalServices localServices,
            Members members,
            Workers workers) {
        this.runner = runner;
        this.reader = reader;
        this.selected = selected;
        this.addresses = addresses;
        this.connector = connector;
        this.registry = registry;
        this.localServices = localServices;
        this.members = members;
        this.lane = workers.open(RUNS);
    }

    /** Whether the latest cut-over has turned the whole migration around. */
    static boolean isRollback(ClientSending latest) {
        return latest.getBack() && !latest.getPartial();
    }

    /** Begins or stops to send clients. The request has the whole name of a service, or none. */
    public MoveStatus send(SendClientsRequest request) {
        if (request.getBatch() < 0 || request.getBatch() > MAX_BATCH) {
            throw RegistryException.invalid("batch", request.getBatch(), "1 to " + MAX_BATCH);
        }
        if (!request.getTo().matches("|([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}]):([1-5]?\\d{1,4}|6[0-4]\\d{3})")) {
            throw SourceAddress.malformed("to", "HOST:PORT, with the main port");
        }
        Source source = reachedSource();
        StatusReader.checkEqual(reader.read(), request.getForce() || request.getBack());
        if (request.hasService()) {
            LikelyNames.checkMigrated(
                    CutOverRun.name(request.getService()),
                    registry,
                    ClientSelection.of(runner.get().shared().plan()));
        }
        List<String> ownServers = request.getTo().isEmpty()
                ? addresses.seenFrom(
                        connector.address(runner.get().shared().plan().getSource()))
                : List.of();
        MovePlan started = runner.get().shared().changeLatest(plan -> {
            if (reader.isSending(plan)) {
                throw RegistryException.precondition(MigrationText.SENDING_ALREADY.of());
            }
            boolean isPartial = request.getBack() && request.hasService() && !isRollback(plan.getSending());
            plan.setSendingId(ThreadLocalRandom.current().nextLong())
                    .setSending(ClientSending.newBuilder()
                            .setRunning(true)
                            .setBack(request.getBack())
                            .setPartial(isPartial));
            removeEndedBridges(plan);
        });
        CutOverRun sender = new CutOverRun(
                selected,
                registry,
                localServices,
                members,
                runner.get().shared(),
                source,
                request.toBuilder()
                        .setBatch(request.getBatch() == 0 ? DEFAULT_BATCH : request.getBatch())
                        .build(),
                started);
        lane.execute(SyncItem.logged(() -> sender.run(ownServers)));
        return reader.read();
    }

    private void removeEndedBridges(MovePlan.Builder plan) {
        List.copyOf(Maps.filterValues(
                                plan.getBridgesMap(), runner.get().shared().times()::isOver)
                        .keySet())
                .forEach(plan::removeBridges);
    }

    private Source reachedSource() {
        MoveStatus status = reader.read();
        Source source = runner.get().source();
        if (status.getState() != State.STATE_RUNNING) {
            throw RegistryException.precondition("no migration is running. Start one with roster migrate start");
        } else if (status.getReadOnly()) {
            throw RegistryException.precondition(Source.READ_ONLY);
        } else if (source == null) {
            throw RegistryException.unavailable("this server cannot reach the source registry"
                    + (status.getProblem().isEmpty() ? "" : ": " + status.getProblem()));
        }
        return source;
    }

    public MoveStatus stopSending() {
        runner.get().shared().changeLatest(plan -> {
            if (!reader.isSending(plan)) {
                throw RegistryException.precondition(MigrationText.NOT_SENDING.of());
            }
            plan.getSendingBuilder()
                    .setRunning(false)
                    .setProblem(MigrationText.SENDING_STOPPED.english())
                    .setCodedProblem(Sentences.encode(MigrationText.SENDING_STOPPED.of()));
        });
        return reader.read();
    }

    public MoveStatus expect(int minutes) {
        if (minutes < 1 || minutes > MAX_EXPECTED_MINUTES) {
            throw RegistryException.invalid("minutes", minutes, "1 to " + MAX_EXPECTED_MINUTES);
        }
        ClientReader clients = reachedSource().reader().clients();
        List<ClientReader.Place> places = new ArrayList<>();
        selected.here().forEach(client -> places.addAll(client.places()));
        try {
            // A bridge would replace the registration of one that sends heartbeats. It stays there long enough without
            // one.
            for (ClientReader.Remote client :
                    Objects.requireNonNullElse(clients.all(), List.<ClientReader.Remote>of())) {
                places.addAll(
                        client.address() == null && client.unserved() == null
                                ? clients.registrations(client)
                                : List.of());
            }
            long untilMs = members.wallClockMs() + TimeUnit.MINUTES.toMillis(minutes);
            CutOverRun.awaitBridges(
                    registry, runner.get().shared(), runner.get().shared().changeLatest(plan -> {
                        removeEndedBridges(plan.setExpectedUntilMs(untilMs));
                        places.forEach(place -> plan.putBridges(place.address(), untilMs));
                    }));
        } catch (IOException failure) {
            throw RegistryException.unavailable(String.valueOf(failure.getMessage()));
        }
        return reader.read();
    }
}
