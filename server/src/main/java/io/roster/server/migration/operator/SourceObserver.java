// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import io.roster.server.core.state.Registry;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.migration.sync.SyncItem;
import io.roster.server.migration.sync.Synchronizer;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Reads the status in the background, so that the verdict about the source is current when the source stops.
 * Thread: any; the times are confined to its lane.
 */
public final class SourceObserver {

    private static final long PERIOD_MS = 5_000;

    /** A source that is shutting down fails for a moment. After this time, the last verdict is outdated. */
    private static final long UNCLEAR_MS = 60_000;

    /** A turn is dropped while the one before it runs. */
    private static final Purpose OBSERVING = new Purpose("migration-observer", "observations of the source", 1, 1);

    private final Supplier<MigrationRunner> runner;
    private final StatusReader reader;
    private final SelectedClients clients;
    private final Registry registry;
    private final Lane lane;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    private long dueMs = Long.MIN_VALUE;
    private long outdatedMs = Long.MAX_VALUE;
    private boolean couldStop;

    public SourceObserver(
            Supplier<MigrationRunner> runner,
            StatusReader reader,
            SelectedClients clients,
            Registry registry,
            Workers workers) {
        this.runner = runner;
        this.reader = reader;
        this.clients = clients;
        this.registry = registry;
        this.lane = workers.open(OBSERVING);
    }

    /** Does not block. */
    public void onSecond() {
        if (isBusy.compareAndSet(false, true)) {
            lane.offer(() -> {
                SyncItem.logged(this::observe).run();
                isBusy.set(false);
            });
        }
    }

    private void observe() {
        SharedPlan shared = runner.get().shared();
        Synchronizer running = runner.get().synchronizer();
        if (running == null || running.source() == null) {
            couldStop = false;
            outdatedMs = Long.MAX_VALUE;
            return;
        }
        boolean isPlausible = running.isEqual() && !clients.hasProvidersThere();
        boolean isDue = isPlausible
                ? registry.nowMs() >= dueMs && shared.assignment().owns(OBSERVING.name())
                : shared.canSourceStop();
        couldStop &= isPlausible;
        if (!isDue) {
            return;
        }
        String id = shared.plan().getId();
        long version = shared.verdictVersion();
        Optional<Boolean> verdict = reader.verdict(reader.observe(0));
        long nowMs = registry.nowMs();
        boolean canStop = verdict.orElse(false);
        // A source that is shutting down loses its clients first, so one observation is not enough.
        boolean needsConfirmation = canStop && !couldStop;
        couldStop = canStop;
        dueMs = needsConfirmation ? nowMs : nowMs + PERIOD_MS;
        outdatedMs = verdict.isPresent() ? Long.MAX_VALUE : Math.min(outdatedMs, nowMs + UNCLEAR_MS);
        if ((verdict.isPresent() && !needsConfirmation) || nowMs >= outdatedMs) {
            shared.recordVerdict(id, version, canStop);
        }
    }
}
