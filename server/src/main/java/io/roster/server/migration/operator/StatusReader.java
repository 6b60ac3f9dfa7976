// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MovePlanOrBuilder;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.cluster.v1.OwnValue;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MoveStatus.State;
import io.roster.proto.v1.MoveStatusOrBuilder;
import io.roster.proto.v1.MovedNamespace;
import io.roster.proto.v1.RemainingClient;
import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.operator.SelectedClients.Selected;
import io.roster.server.migration.plan.Findings;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.source.ClientReader.Place;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.migration.sync.StatusReport;
import io.roster.server.migration.sync.Synchronizer;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the status of a migration together from the parts of all servers. Thread: any that may wait. */
public final class StatusReader {

    /** How long the number of the source's clients is used again. */
    private static final long COUNTED_MS = 2_000;

    private static final int MAX_NAMED = 100;
    private static final int MAX_NOTED = 1_000;

    private final SelectedClients clients;
    private final Registry registry;
    private final LocalServices localServices;
    private final Members members;

    private final Supplier<MigrationRunner> runner;

    private volatile @Nullable Count counted;

    /**
     * The number of the source's clients at a time.
     *
     * @param unknown why they could not be counted; empty if they were
     */
    private record Count(long atMs, int clients, Sentence unknown, List<RemainingClient> named) {}

    public StatusReader(
            Supplier<MigrationRunner> runner,
            SelectedClients clients,
            Registry registry,
            LocalServices localServices,
            Members members) {
        this.clients = clients;
        this.registry = registry;
        this.localServices = localServices;
        this.members = members;

        this.runner = runner;
    }

    static void checkEqual(MoveStatus status, boolean isForced) {
        if (!status.hasEqualMs() && !isForced) {
            throw RegistryException.precondition(MigrationText.SIDES_DIFFER.of());
        }
    }

    /** There is another source now. */
    void forget() {
        counted = null;
        clients.forget();
    }

    MoveStatus read() {
        // Without providers in the source, the operator may stop it because of this status.
        return read(
                clients.hasProvidersThere() || isSending(runner.get().shared().plan()) ? COUNTED_MS : 0);
    }

    /** @param countedMs how old the number of the source's clients may be */
    MoveStatus read(long countedMs) {
        SharedPlan shared = runner.get().shared();
        MoveStatus.Builder status = observe(countedMs);
        if (status.getState() == State.STATE_RUNNING) {
            if (status.getSourceStopped() || isUnused(status)) {
                List<Place> awaited = clients.providersThere();
                status.setSourceCanStop(hadAllData() && awaited.isEmpty());
                addNotes(status, status.getSourceStopped() ? awaited : List.of(), MigrationText.NOT_REGISTERED_YET);
            }
            if (CutOver.isRollback(status.getSending())) {
                status.clearRemainingClients()
                        .addAllRemainingClients(status.getSending().getRunning() ? List.of() : named(clients.here()));
            }
        } else if (status.getState() == State.STATE_FINISHED) {
            addCopiedValues(status);
        }
        Synchronizer running = runner.get().synchronizer();
        return NextStep.addTo(
                status, shared, running != null && running.connection().responds());
    }

    /** Whether Roster had all data of the source when it last reached it. */
    private boolean hadAllData() {
        SharedPlan shared = runner.get().shared();
        return shared.isRunning(shared.plan().getId()) && shared.hadAllData();
    }

    /** Whether a running source has been compared, and is known to have no clients. */
    private static boolean isUnused(MoveStatusOrBuilder status) {
        // In a read-only migration, the source lacks the instances that have switched.
        boolean isCompared = status.hasEqualMs()
                || (status.getReadOnly()
                        && status.getNamespacesList().stream().allMatch(each -> each.getWaiting() == 0));
        return isCompared
                && status.getClientsThere() == 0
                && !status.getSending().getRunning()
                && Stream.of(
                                status.getProblem(),
                                status.getClientsThereUnknown(),
                                status.getClientsHereUnknown(),
                                status.getUsageUnknown())
                        .allMatch(String::isEmpty);
    }

    /** Nacos does not reveal which values are overrides, so some may come from an earlier registration instead. */
    private void addCopiedValues(MoveStatus.Builder status) {
        List<Place> disabled = new ArrayList<>();
        List<Place> changed = new ArrayList<>();
        localServices.copiedValues().forEach((entry, values) -> {
            boolean getsNoTraffic =
                    OverrideFields.isDisabled(values) || "0.0".equals(values.get(OverrideFields.WEIGHT));
            (getsNoTraffic ? disabled : changed).add(new Place(entry.service(), entry.key()));
        });
        addNotes(status, disabled, MigrationText.DISABLED_BY_COPY);
        addNotes(status, changed, MigrationText.CHANGED_BY_COPY);
    }

    private static void addNotes(MoveStatus.Builder status, List<Place> instances, MigrationText text) {
        instances.stream()
                .limit(MAX_NOTED)
                .forEach(each -> status.addNotes(Findings.of(
                        MoveFinding.Kind.KIND_NOTE, CommonText.SERVICE.of(each.service()), text.of(each.address()))));
        if (instances.size() > MAX_NOTED) {
            status.addNotes(Findings.of(
                    MoveFinding.Kind.KIND_NOTE,
                    MigrationText.FURTHER_INSTANCES.of(),
                    Integer.toString(instances.size() - MAX_NOTED)));
        }
    }

    /** Those that can be redirected come first, so that the list shows whether there are any. */
    private static List<RemainingClient> named(List<Selected> all) {
        return all.stream()
                .sorted(Comparator.comparing((Selected each) -> each.obstacle().text())
                        .thenComparing(Selected::address))
                .limit(MAX_NAMED)
                .map(Selected::encode)
                .toList();
    }

    /** The facts of the status, without the conclusions. */
    private MoveStatus.Builder observe(long countedMs) {
        List<MoveAnswer> answers =
                runner.get().lastComparison().ask(MoveQuestion.newBuilder().setWantsStatus(true));
        MovePlan plan = runner.get().shared().plan();
        MoveStatus.Builder status = MoveStatus.newBuilder();
        if (plan.getState() == State.STATE_RUNNING) {
            boolean isReached = answers.stream().anyMatch(MoveAnswer::getReachesSource);
            List<MoveStatus> parts = answers.stream()
                    .filter(each -> isReached ? each.getReachesSource() : each.getIsWorking())
                    .map(MoveAnswer::getStatus)
                    .toList();
            if (parts.isEmpty()) {
                Sentences.set(MigrationText.MIRROR_STARTING.of(), status::setProblem, status::setCodedProblem);
            } else {
                status = StatusReport.sum(parts);
            }
            status.setClientsHere(answers.stream()
                            .mapToInt(each -> each.getStatus().getClientsHere())
                            .sum())
                    .setExpectedMs(Math.max(0, -runner.get().shared().times().elapsedMs(plan.getExpectedUntilMs())));
            addClientsThere(status, countedMs);
            Synchronizer running = runner.get().synchronizer();
            status.setSourceStopped(!isReached
                            && running != null
                            && running.connection().isUnreachable())
                    .addAllNotes(plan.getCheck().getFindingsList());
            for (OwnValue own : Iterables.limit(plan.getOwnList(), MAX_NOTED)) {
                status.addNotes(Findings.of(
                        MoveFinding.Kind.KIND_NOTE, own.getSubject(), MigrationText.EACH_SIDES_OWN.of(own.getPart())));
            }
            if (status.getSourceStopped()
                    && running != null
                    && running.connection().connectedMs() == 0) {
                status.addNotes(Findings.of(
                        MoveFinding.Kind.KIND_NOTE,
                        MigrationText.OWN_SERVER.of(),
                        MigrationText.NOT_REACHED_SINCE_START.of()));
            }
            long awaited = members.all().stream()
                    .filter(each -> each.state() != MemberView.State.ENDED && !each.countsAsLost())
                    .count();
            if (answers.size() < awaited) {
                Sentences.set(
                        MigrationText.WORKER_SILENT.of(),
                        status::setClientsHereUnknown,
                        status::setCodedClientsHereUnknown);
            }
            if (plan.hasSending()) {
                status.setSending(
                        plan.getSending().getRunning() && !isSending(plan)
                                ? plan.getSending().toBuilder()
                                        .setRunning(false)
                                        .setProblem(MigrationText.SENDER_ENDED.english())
                                        .setCodedProblem(Sentences.encode(MigrationText.SENDER_ENDED.of()))
                                        .build()
                                : plan.getSending());
            }
        } else if (plan.getState() == State.STATE_CHECKED) {
            status.setCheck(plan.getCheck());
        } else {
            status.setProblem(runner.get().shared().problem());
        }
        return status.setState(plan.getState())
                .setReadOnly(plan.getReadOnly())
                .setSource(plan.getSource().getSource());
    }

    boolean isSending(MovePlanOrBuilder plan) {
        return plan.getSending().getRunning()
                && runner.get().shared().times().elapsedMs(plan.getVersion()) < SharedPlan.SILENT_MS;
    }

    private void addClientsThere(MoveStatus.Builder status, long countedMs) {
        Count count = counted;
        if (count == null || registry.nowMs() - count.atMs() >= countedMs) {
            count = countClients();
        }
        // Scripts that know only the number must not read 0 while the source has instances.
        int instances = status.getNamespacesList().stream()
                .mapToInt(MovedNamespace::getInstancesThere)
                .sum();
        // The count misses an HTTP client while Roster still has its lease, so a count of 0 is not trusted either.
        // With --reserve it is, because the instances then include persistent ones, which have no client.
        boolean isCounted = count.unknown().isEmpty()
                && (count.clients() > 0
                        || runner.get().shared().plan().getOptions().getReserve());
        status.setClientsThere(isCounted ? count.clients() : Math.max(count.clients(), instances));
        status.addAllRemainingClients(count.named());
        Sentences.set(count.unknown(), status::setClientsThereUnknown, status::setCodedClientsThereUnknown);
    }

    private Count countClients() {
        Source source = runner.get().source();
        if (source == null) {
            return unknown(MigrationText.SOURCE_UNREACHABLE.of());
        }
        Count count;
        try {
            List<Selected> all = clients.there(source);
            count = all == null
                    ? unknown(MigrationText.CLIENTS_NOT_LISTED.of())
                    : new Count(registry.nowMs(), all.size(), Sentence.EMPTY, named(all));
        } catch (IOException | RegistryException failure) {
            count = unknown(Sentences.of(failure).shown());
        }
        counted = count;
        return count;
    }

    /** Keeps the last known number. */
    private Count unknown(Sentence reason) {
        Count last = counted;
        return new Count(registry.nowMs(), last == null ? 0 : last.clients(), reason, List.of());
    }
}
