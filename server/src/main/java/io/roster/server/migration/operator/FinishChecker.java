// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.proto.v1.MoveStatus;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ClientReader.Place;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.sync.Synchronizer;
import io.roster.server.migration.sync.UsedNames;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a migration may finish without force. Thread: any that may wait. */
public final class FinishChecker {

    private static final long SETTLE_MS = 5_000;
    private static final long POLL_MS = 200;
    private static final String STOP_FIRST = "stop the source before you finish, or ";

    private final SelectedClients clients;
    private final Registry registry;
    private final LocalConfigs localConfigs;

    public FinishChecker(SelectedClients clients, Registry registry, LocalConfigs localConfigs) {
        this.clients = clients;
        this.registry = registry;
        this.localConfigs = localConfigs;
    }

    /** A new status. If either registry has just stopped or started, it waits a moment for the connection to show it. */
    MoveStatus settledStatus(StatusReader reader) {
        clients.forgetIdle();
        long startNanos = System.nanoTime();
        MoveStatus status = reader.read(0);
        while (status.getState() == MoveStatus.State.STATE_RUNNING
                && !isSettled(status)
                && System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(SETTLE_MS)) {
            Uninterruptibles.sleepUninterruptibly(POLL_MS, TimeUnit.MILLISECONDS);
            status = reader.read(0);
        }
        return status;
    }

    private static boolean isSettled(MoveStatus status) {
        // The source lists an instance for another moment after its client has left.
        boolean hasOnlyInstances = status.getClientsThere() > 0 && status.getRemainingClientsCount() == 0;
        return status.getSourceStopped()
                || (!hasOnlyInstances
                        && status.getProblem().isEmpty()
                        && status.getClientsThereUnknown().isEmpty()
                        && (status.hasEqualMs() || status.getDifferencesCount() > 0));
    }

    /**
     * Throws FAILED_PRECONDITION with the first reason against it. Waits for the source.
     *
     * @param synchronizer null if that of this server has not started
     */
    void check(MoveStatus status, @Nullable Synchronizer synchronizer) {
        checkKnown("the number of clients in Roster", status.getClientsHereUnknown(), "");
        if (status.getSourceStopped()) {
            if (!status.getSourceCanStop()) {
                List<Place> awaited = clients.providersThere();
                throw RegistryException.precondition(
                        awaited.isEmpty()
                                ? MigrationText.SOURCE_STOPPED_EARLY.of()
                                : MigrationText.INSTANCES_AWAITED.of(
                                        awaited.size(),
                                        awaited.get(0).address(),
                                        awaited.get(0).service()));
            }
            return;
        }
        checkKnown("the number of clients in the source registry", status.getClientsThereUnknown(), STOP_FIRST);
        Source source = synchronizer == null ? null : synchronizer.source();
        boolean isOnBothSides = status.getClientsThere() > 0 && status.getClientsHere() > 0;
        List<UnservedFeature> staying = isOnBothSides && source != null ? unserved(source) : List.of();
        if (isOnBothSides && status.getClientsThere() > staying.size()) {
            throw RegistryException.precondition(
                    MigrationText.CLIENTS_ON_BOTH_SIDES.of(status.getClientsThere(), status.getClientsHere()));
        }
        if (!status.getSourceCanStop()) {
            StatusReader.checkEqual(status, /* isForced= */ false);
        }
        if (synchronizer == null || source == null) {
            throw RegistryException.precondition(MigrationText.SOURCE_UNREACHABLE.of());
        }
        // The status may be older than the newest client.

        ClientReader.Usage missing = UsedNames.find(
                source.reader(),
                key -> synchronizer.has(key.namespace())
                        && localConfigs.versions(localConfigs.find(key)).isEmpty(),
                service -> synchronizer.has(service.namespace()) && !registry.exists(service));
        checkKnown("what the clients of the source registry use", missing.unknown(), STOP_FIRST);
        missing.configs().forEach(synchronizer::onConfig);
        missing.services().forEach(synchronizer::onService);
        Stream.concat(missing.configs().stream(), missing.services().stream())
                .findAny()
                .ifPresent(name -> {
                    throw RegistryException.precondition(
                            "clients of the source registry use " + Text.shown(name.toString())
                                    + ", which has not been copied yet. Try again in a moment, or finish anyway"
                                    + " with --force");
                });
        // Last, because force skips all other checks.
        if (!staying.isEmpty()) {
            throw RegistryException.precondition(MigrationText.CLIENTS_MUST_STAY.of(
                    staying.size(), staying.get(0).text()));
        }
    }

    /** One element for each client that Roster cannot serve. */
    private List<UnservedFeature> unserved(Source source) {
        try {
            return Stream.ofNullable(clients.there(source))
                    .flatMap(List::stream)
                    .flatMap(each -> Stream.ofNullable(each.client().unserved()))
                    .toList();
        } catch (IOException failure) {
            throw RegistryException.precondition(MigrationText.SOURCE_UNREACHABLE.of());
        }
    }

    private static void checkKnown(String what, String whyUnknown, String alternative) {
        if (!whyUnknown.isEmpty()) {
            throw RegistryException.precondition(what + " is unknown: " + whyUnknown + ". Check it yourself, and then "
                    + alternative + "finish with --force");
        }
    }
}
