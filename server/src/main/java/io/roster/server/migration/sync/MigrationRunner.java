// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.proto.cluster.v1.CopyStart;
import io.roster.proto.cluster.v1.MovableClient;
import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.v1.InstanceRef;
import io.roster.proto.v1.MoveStatus;
import io.roster.server.client.Client;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.listener.ServiceNamesListener;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.local.LocalClients;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.plan.ClientSelection;
import io.roster.server.migration.plan.LastComparison;
import io.roster.server.migration.plan.PlanFile;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.Source;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops this server's {@link Synchronizer} when the plan changes, and answers the other servers' questions.
 * Without a migration it has no thread. Thread: any.
 */
public final class MigrationRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MigrationRunner.class);

    private static final long ASK_MS = 1_000;
    private static final int SAVED_EVERY = 5;

    /** One heartbeat is missing after this time; after 15 s the instance would be unhealthy. */
    private static final long SILENT_MS = 8_000;

    /** One task for each change of the plan. A task may be dropped: those that wait follow the newest plan. */
    private static final Purpose RUNNING = new Purpose("migration-runner", "changes of the plan", 1, 10_000);

    private final Registry registry;
    private final LocalServices localServices;
    private final LocalConfigs localConfigs;
    private final LocalClients localClients;
    private final ChangeJournal journal;
    private final AccessControl access;

    private final BiFunction<MovePlan, SharedPlan, Synchronizer> newSynchronizer;
    private final SharedPlan shared;
    private final LastComparison lastComparison;
    private final Lane lane;

    /** Written on the lane. */
    private volatile @Nullable Synchronizer synchronizer;

    private volatile boolean isServing;

    // Confined to the lane.
    private EventLoop.@Nullable Timer asking;
    private boolean isListening;
    private int rounds;

    /**
     * Reads the saved plan.
     *
     * @param file null if the server writes no files
     */
    public MigrationRunner(
            Registry registry,
            LocalServices localServices,
            LocalConfigs localConfigs,
            LocalClients localClients,
            ChangeJournal journal,
            AccessControl access,
            Members members,
            Workers workers,
            Question<MoveQuestion, byte[]> question,
            @Nullable PlanFile file,
            BiFunction<MovePlan, SharedPlan, Synchronizer> newSynchronizer) {
        this.registry = registry;
        this.localServices = localServices;
        this.localConfigs = localConfigs;
        this.localClients = localClients;
        this.journal = journal;
        this.access = access;

        this.newSynchronizer = newSynchronizer;
        this.lane = workers.open(RUNNING);
        this.shared = new SharedPlan(members, journal, question, file, this::answer, this::onPlan);
        this.lastComparison = new LastComparison(shared, members, registry::nowMs);
    }

    public SharedPlan shared() {
        return shared;
    }

    public LastComparison lastComparison() {
        return lastComparison;
    }

    /** Null unless it runs. */
    @Nullable
    public Synchronizer synchronizer() {
        return synchronizer;
    }

    /** Null unless the migration runs and reaches it. */
    @Nullable
    public Source source() {
        Synchronizer running = synchronizer;
        return running == null ? null : running.source();
    }

    /** The server has its data, and accepts clients. */
    public void serve() {
        isServing = true;
        onPlan();
    }

    private void onPlan() {
        lane.offer(SyncItem.logged(this::followPlan));
    }

    /** Completes when this server has followed the present plan. */
    public CompletableFuture<@Nullable Void> whenFollowed() {
        return lane.<@Nullable Void>submit(() -> null);
    }

    private void followPlan() {
        Synchronizer running = synchronizer;
        if (!isServing) {
            return;
        }
        if (running == null && shared.plan().getState() == MoveStatus.State.STATE_RUNNING) {
            // The others may have finished it, and it is better to know the own share before the work begins.
            shared.ask(MoveQuestion.newBuilder());
        }
        MovePlan plan = shared.plan();
        boolean isRunning = plan.getState() == MoveStatus.State.STATE_RUNNING;
        if (running != null && isRunning && running.plan().getId().equals(plan.getId())) {
            running.onPlan(plan);
            return;
        }
        if (running != null) {
            synchronizer = null;
            Objects.requireNonNull(asking).cancel();
            running.close(true);
            log.info("the migration from {} is finished", running.origin());
        }
        if (isRunning) {
            start(plan);
        }
    }

    private void start(MovePlan plan) {
        Synchronizer started = newSynchronizer.apply(plan, shared);
        log.info("synchronizing with {}{}", plan.getSource().getSource(), plan.getReadOnly() ? ", read-only" : "");
        if (!isListening) {
            isListening = true;
            listen();
        }
        synchronizer = started;
        asking = lane.every(ASK_MS, SyncItem.logged(this::everySecond));
        started.start();
    }

    private void listen() {
        localConfigs.listen(key -> Stream.ofNullable(synchronizer).forEach(running -> running.onConfig(key)));
        registry.onServiceNames(new ServiceNamesListener() {
            @Override
            public void onListed(ServiceName service) {
                Stream.ofNullable(synchronizer).forEach(running -> running.onService(service));
            }

            @Override
            public void onUnlisted(ServiceName service) {}
        });
    }

    private void everySecond() {
        List<MoveAnswer> answers = lastComparison.ask(MoveQuestion.newBuilder());
        journal.save();
        if (++rounds % SAVED_EVERY == 0) {
            shared.save();
        }
        Synchronizer running = synchronizer;
        if (running != null && answers.stream().anyMatch(MoveAnswer::getReachesSource)) {
            running.link().onHeard();
        }
        Source source = source();
        if (source != null && source.reader().site() != null && !shared.plan().hasCopyStart()) {
            markCopyStart();
        }
        if (running != null
                && source != null
                && !shared.times().isOver(shared.plan().getExpectedUntilMs())) {
            localClients
                    .active()
                    .filter(client -> client instanceof IpPortBasedClient
                            && registry.nowMs() - client.lastActiveMs() >= SILENT_MS)
                    .flatMap(LocalClients::registrations)
                    .filter(claim -> running.bridgedUntilMs(claim.instance().key()) != 0
                            && running.has(claim.service().namespace()))
                    .toList()
                    .forEach(claim -> handOver(claim, source));
        }
    }

    /** Release 0.9 has started the plan, and has copied neither sealed values nor parents. */
    private void markCopyStart() {
        CopyStart start = CopyStart.newBuilder()
                .setIndex(journal.index())
                .setAtMs(registry.histories().wallClockMs())
                .build();
        if (shared.isRunning(shared.plan().getId()) && shared.assignment().mayWrite()) {
            shared.change(plan -> plan.setCopyStart(plan.hasCopyStart() ? plan.getCopyStart() : start));
        }
    }

    /**
     * A client that sends its heartbeats to Nacos again renews the replica there, and so never registers. The replica becomes its
     * registration: Nacos then finds out by itself whether it lives.
     */
    private void handOver(Registration claim, Source source) {
        try {
            localServices.execute(new EphemeralCommand.DeregisterAll(claim.service(), claim.client()));
            // The client may have registered newer values there itself.
            boolean isRegistered = Stream.ofNullable(source.reader().details(claim.service()))
                    .flatMap(details -> details.instances().stream())
                    .anyMatch(each -> each.key().equals(claim.instance().key()) && !MigrationMarks.isCopy(each));
            if (!isRegistered) {
                source.writer().register(claim.service(), claim.instance());
            }
        } catch (IOException | RegistryException failure) {
            log.warn(
                    "{} of {} cannot be handed over to the source registry: {}",
                    claim.instance().key(),
                    claim.service(),
                    failure.getMessage());
        }
    }

    private MoveAnswer.Builder answer(MoveQuestion question) {
        Synchronizer running = synchronizer;
        MoveAnswer.Builder answer = MoveAnswer.newBuilder()
                .setIsWorking(running != null)
                .setReachesSource(source() != null)
                .setBridgedVersion(running == null ? 0 : running.bridgedVersion())
                .setRefusals(access.refusals() + registry.stats().rejectedCommands());
        question.getSendMap().forEach(localClients::redirect);
        if (running != null) {
            if (question.getComparesAll()) {
                running.finalComparison().start();
            }
            answer.setIsComparing(running.finalComparison().isRunning());
            running.hasAllData().ifPresent(answer::setHasAllData);
        }
        if (!question.getWantsStatus() && !question.getWantsClients()) {
            return answer;
        }
        ClientSelection selection = ClientSelection.of(shared.plan());
        SetMultimap<Client, String> used = selection.isAll() ? ImmutableSetMultimap.of() : localClients.namespaces();
        if (question.getWantsStatus()) {
            answer.setStatus((running == null ? MoveStatus.newBuilder() : running.status().toBuilder())
                    .setClientsHere((int) localClients
                            .active()
                            .map(used::get)
                            .filter(selection::includes)
                            .count()));
        }
        if (question.getWantsClients()) {
            localClients
                    .active()
                    .map(client -> movable(client, used.get(client)))
                    .forEach(answer::addClients);
        }
        return answer;
    }

    private static MovableClient movable(Client client, Set<String> namespaces) {
        MovableClient.Builder movable = MovableClient.newBuilder()
                .setId(client.id())
                .addAllNamespaces(namespaces)
                .setAddress(client.info().ownAddress())
                .setVersion(client.info().sdk())
                .setCanBeSent(client.info().protocol().equals("nacos")
                        && ClientReader.followsReset(client.info().sdk()));
        LocalClients.registrations(client).forEach(claim -> {
            InstanceRef.Builder place = movable.addInstancesBuilder();
            InstanceKey key = claim.instance().key();
            place.getServiceBuilder()
                    .setNamespace(claim.service().namespace())
                    .setGroup(claim.service().group())
                    .setName(claim.service().name());
            place.getInstanceBuilder().setIp(key.ip()).setPort(key.port()).setCluster(key.cluster());
        });
        return movable.build();
    }

    /** The server stops. All replicas stay. */
    @Override
    public void close() {
        isServing = false;
        lane.close();
        Synchronizer running = synchronizer;
        synchronizer = null;
        if (running != null) {
            running.close(false);
            shared.save();
        }
    }
}
