// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import io.roster.proto.cluster.v1.CopyStart;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveFinding.Kind;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MoveStatus.State;
import io.roster.proto.v1.SourceCheck;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.local.Blocking;
import io.roster.server.migration.local.LocalNamespaces;
import io.roster.server.migration.plan.Findings;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceConnector;
import io.roster.server.migration.standby.IncomingPairings;
import io.roster.server.migration.sync.FinalComparison;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a source, and starts and finishes a migration; move.proto describes the calls. The caller must be authorized.
 * Each call throws its rejection. Thread: any that may wait.
 */
public final class MigrationOperations {
    private static final Logger log = LoggerFactory.getLogger(MigrationOperations.class);

    private static final long CHECK_VALID_MS = 3_600_000;

    /** One runs at a time, but another may begin when it has been silent for 90 s. So the queue cannot fill up. */
    private static final Purpose CHECKS = new Purpose("migration-check", "checks of a source", 8, 100);

    private final Lane checks;
    private final Supplier<MigrationRunner> runner;
    private final StatusReader reader;
    private final LocalAddresses addresses;
    private final SourceConnector connector;
    private final SourceChecker checker;
    private final FinishChecker finishChecker;
    private final Registry registry;
    private final Members members;
    private final IncomingPairings incoming;

    public MigrationOperations(
            Supplier<MigrationRunner> runner,
            StatusReader reader,
            LocalAddresses addresses,
            SourceConnector connector,
            SourceChecker checker,
            FinishChecker finishChecker,
            Registry registry,
            Members members,
            IncomingPairings incoming,
            Workers workers) {
        this.runner = runner;
        this.reader = reader;
        this.addresses = addresses;
        this.connector = connector;
        this.checker = checker;
        this.finishChecker = finishChecker;
        this.registry = registry;
        this.members = members;
        this.incoming = incoming;
        this.checks = workers.open(CHECKS);
    }

    private SharedPlan shared() {
        return runner.get().shared();
    }

    public MoveStatus check(CheckSourceRequest request, boolean isReadOnly) {
        SourceAddress address = connector.address(request);
        if (addresses.contains(address)) {
            throw RegistryException.invalid(
                    "source", address.text(), "another registry, not this server or its cluster");
        }
        if (request.getNamespacesCount() > LocalNamespaces.MAX_NAMESPACES) {
            throw RegistryException.invalid(
                    "namespaces", request.getNamespacesCount(), "at most " + LocalNamespaces.MAX_NAMESPACES);
        }
        List<String> only = request.getNamespacesList().stream()
                .map(registry.limits()::namespace)
                .toList();
        MovePlan checked = shared().changeLatest(plan -> {
            if (plan.getState() == State.STATE_RUNNING) {
                throw RegistryException.precondition(
                        "a migration from " + plan.getSource().getSource()
                                + " is already running. Finish it first with roster migrate finish");
            }
            if (plan.getState() == State.STATE_CHECKING
                    && shared().times().elapsedMs(plan.getSinceMs()) < SharedPlan.SILENT_MS) {
                throw RegistryException.precondition(
                        MigrationText.SOURCE_CHECK_RUNS.of(plan.getSource().getSource()));
            }
            String finished = plan.getFinishedId();
            reader.forget();
            plan.clear()
                    .setFinishedId(finished)
                    .setId(UUID.randomUUID().toString().substring(0, 8))
                    .setState(State.STATE_CHECKING)
                    .setReadOnly(isReadOnly)
                    .setSinceMs(nowMs())
                    .setSource(CheckSourceRequest.newBuilder()
                            .setSource(address.text())
                            .setUser(address.user())
                            .setPassword(address.password())
                            .addAllNamespaces(only));
        });
        checks.execute(() -> {
            SourceCheck result;
            try {
                result = checker.check(checked);
            } catch (RuntimeException failure) {
                log.error("the check of {} has failed", address, failure);
                result = SourceCheck.newBuilder()
                        .addFindings(Findings.of(
                                Kind.KIND_PROBLEM,
                                MigrationText.OWN_SERVER.of(),
                                RegistryException.serverFailed().sentence()))
                        .build();
            }
            finishCheck(checked.getId(), result);
        });
        return status();
    }

    private void finishCheck(String id, SourceCheck result) {
        shared().change(plan -> {
            if (plan.getId().equals(id)) {
                plan.setState(State.STATE_CHECKED).setSinceMs(nowMs()).setCheck(result);
            }
        });
    }

    public MoveStatus start(StartMoveRequest request, boolean isReadOnly) {
        if (request.getConflicts() == StartMoveRequest.Conflicts.UNRECOGNIZED) {
            throw RegistryException.invalid("conflicts", request.getConflictsValue(), "theirs, ours or newest");
        }
        shared().changeLatest(plan -> {
            if (plan.getState() != State.STATE_CHECKED
                    || shared().times().elapsedMs(plan.getSinceMs()) > CHECK_VALID_MS) {
                throw RegistryException.precondition(
                        plan.getState() == State.STATE_RUNNING
                                ? MigrationText.MIRROR_RUNS.of()
                                : MigrationText.SOURCE_NOT_CHECKED.of());
            }
            if (plan.getReadOnly() && !isReadOnly) {
                throw RegistryException.precondition(
                        "the check was read-only, so write access is untested. Run roster migrate start"
                                + " --read-only, or repeat the check without --read-only");
            }
            if (request.getReserve()
                    && !connector.address(plan.getSource()).scheme().equals("roster")) {
                throw RegistryException.invalid("reserve", true, "only with roster://");
            }
            for (MoveFinding finding : plan.getCheck().getFindingsList()) {
                boolean isOpen = finding.getKind() == Kind.KIND_CONFLICT
                        && request.getConflicts() == StartMoveRequest.Conflicts.CONFLICTS_UNSPECIFIED;
                if (isOpen || finding.getKind() == Kind.KIND_PROBLEM) {
                    throw RegistryException.precondition(finding.getSubject() + ": " + finding.getText()
                            + (isOpen
                                    ? ". Choose which registry wins all conflicts with --conflicts theirs,"
                                            + " ours or newest"
                                    : ""));
                }
            }
            List<MoveFinding> notes = SourceChecker.lastingNotes(plan.getCheck());
            plan.setState(State.STATE_RUNNING)
                    .setReadOnly(isReadOnly)
                    .setSinceMs(nowMs())
                    .setOptions(request)
                    .setCopyStart(CopyStart.getDefaultInstance())
                    .getCheckBuilder()
                    .clearFindings()
                    .addAllFindings(notes)
                    .clearNamespaces();
        });
        Blocking.await(runner.get().whenFollowed());
        return status();
    }

    public MoveStatus status() {
        return reader.read().toBuilder().addAllNotes(incoming.notes()).build();
    }

    public MoveStatus finish(FinishMoveRequest request) {
        boolean isForced = request.getForce();
        if (incoming.hasAny() && reader.read().getState() != State.STATE_RUNNING) {
            Blocking.await(incoming.giveUp(isForced));
            return MoveStatus.newBuilder().setState(State.STATE_FINISHED).build();
        } else if (isForced && incoming.hasSilent()) {
            // The problem standby-silent asks for this command, which must not end a pairing that works.
            Blocking.await(incoming.giveUp(true));
            return status().toBuilder()
                    .addNotes(Findings.of(
                            Kind.KIND_NOTE, MigrationText.OTHER_SITE.of(), MigrationText.SILENT_SITE_GIVEN_UP.of()))
                    .build();
        }
        if (!FinalComparison.await(shared()) && request.getRequiresComparison() && !isForced) {
            throw RegistryException.aborted("the final comparison is still running; repeat the call");
        }
        MoveStatus status = isForced ? reader.read(0) : finishChecker.settledStatus(reader);
        if (status.getState() != State.STATE_RUNNING) {
            throw RegistryException.precondition(MigrationText.NO_MIRROR.of());
        }
        if (!isForced) {
            finishChecker.check(status, runner.get().synchronizer());
        }
        shared().changeLatest(plan -> {
            String id = plan.getId();
            String source = plan.getSource().getSource();
            plan.clear()
                    .setId(id)
                    .setFinishedId(id)
                    .setState(State.STATE_FINISHED)
                    .setSinceMs(nowMs())
                    .getSourceBuilder()
                    .setSource(source);
        });
        // With very many copies, the rest goes after the answer.
        Blocking.await(runner.get().whenFollowed().completeOnTimeout(null, 20, TimeUnit.SECONDS));
        return NextStep.afterFinish(status, status());
    }

    private long nowMs() {
        return members.wallClockMs();
    }
}
