// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration;

import com.google.common.net.HostAndPort;
import io.grpc.ServerServiceDefinition;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.v1.MoveGrpc;
import io.roster.proto.v1.MoveStatus;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.SecretChecks;
import io.roster.server.client.ClientManager;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.local.LocalClients;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.LocalNamespaces;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.nacos.NacosSource;
import io.roster.server.migration.operator.CutOver;
import io.roster.server.migration.operator.FinishChecker;
import io.roster.server.migration.operator.HeldChangeCalls;
import io.roster.server.migration.operator.LocalAddresses;
import io.roster.server.migration.operator.MigrationCalls;
import io.roster.server.migration.operator.MigrationOperations;
import io.roster.server.migration.operator.SelectedClients;
import io.roster.server.migration.operator.SourceChecker;
import io.roster.server.migration.operator.StatusReader;
import io.roster.server.migration.operator.WriteEnabling;
import io.roster.server.migration.operator.WriteLogCalls;
import io.roster.server.migration.plan.PlanFile;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.roster.RosterSource;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceConnector;
import io.roster.server.migration.standby.IncomingPairings;
import io.roster.server.migration.sync.HeldChanges;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.migration.sync.Synchronizer;
import io.roster.server.migration.writelog.LoggedWriter;
import io.roster.server.migration.writelog.SourceWrites;
import io.roster.server.migration.writelog.WriteLog;
import io.roster.server.outcome.Problem;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.storage.raft.Namespaces;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Migration from a source registry. Its constructor connects the parts. Thread: any. */
public final class Migration implements Feature {

    /** Calls of operators wait for the source and for other members. Few are made at the same time. */
    private static final Purpose CALLS = new Purpose("migration-calls", "migration requests", 4, 100);

    /** Other members must not wait for an operator's call. Each asks about once a second. */
    private static final Purpose PLAN_ANSWERS = new Purpose("migration-plan", "migration requests", 2, 100);

    private final @Nullable PlanFile file;
    private final Supplier<MigrationRunner> newRunner;
    private final ServerServiceDefinition service;
    private final IncomingPairings incoming;

    /** Created when it is first needed. Written with this object's lock, which also guards the next two fields. */
    private volatile @Nullable MigrationRunner runner;

    private boolean isServing;
    private boolean isClosed;

    /**
     * Starts nothing yet.
     *
     * @param methods gets the calls of the Move service
     * @param redirector asks a Nacos client of this server, by its id, to connect to an address
     * @param directory where the plan and the write log are stored; null if the server stores nothing
     * @param mainPort the address of this server, once it is bound
     */
    public Migration(
            UnaryMethods methods,
            Registry registry,
            CommandExecutor executor,
            DurableDrains drains,
            ActiveChecks checks,
            ClientManager clients,
            Fanouts fanouts,
            ListeningClients listeners,
            ConfigStore configs,
            SecretChecks secretChecks,
            Namespaces namespaces,
            ChangeJournal journal,
            AccessControl access,
            Members members,
            Workers workers,
            BiConsumer<String, HostAndPort> redirector,
            @Nullable Path directory,
            Supplier<InetSocketAddress> mainPort) {
        this.file = directory == null ? null : new PlanFile(directory.resolve("move.plan"));
        this.incoming = new IncomingPairings(directory, members.others(), workers, registry::nowMs);
        LocalServices localServices = new LocalServices(registry, executor, journal, access.audit(), drains, checks);
        LocalConfigs localConfigs = new LocalConfigs(configs, secretChecks, journal, access.audit());
        LocalNamespaces localNamespaces = new LocalNamespaces(namespaces, registry, configs, journal, access.audit());
        LocalClients localClients =
                new LocalClients(clients, fanouts, listeners, registry.lists().states(), redirector);
        WriteLog writeLog = new WriteLog(directory, members::wallClockMs);
        SourceConnector connector = new SourceConnector(
                LoggedWriter.around(openers(workers), writeLog),
                registry.limits().checked());

        BiFunction<MovePlan, SharedPlan, Synchronizer> newSynchronizer = (plan, shared) -> new Synchronizer(
                plan,
                shared,
                connector,
                registry,
                localServices,
                localConfigs,
                localNamespaces,
                localClients,
                journal,
                access,
                members,
                workers);
        SelectedClients selected = new SelectedClients(this::runner, registry);
        StatusReader reader = new StatusReader(this::runner, selected, registry, localServices, members);
        Lane planAnswers = workers.open(PLAN_ANSWERS);
        // Another member may ask at once. The lock lets its question wait until a runner can be created.
        synchronized (this) {
            Question<MoveQuestion, byte[]> question = SharedPlan.question(
                    members.others(),
                    asked -> planAnswers.submit(() -> runner().shared().answer(asked)));
            this.newRunner = () -> new MigrationRunner(
                    registry,
                    localServices,
                    localConfigs,
                    localClients,
                    journal,
                    access,
                    members,
                    workers,
                    question,
                    file,
                    newSynchronizer);
        }

        LocalAddresses addresses = new LocalAddresses(members, mainPort);
        SourceChecker checker =
                new SourceChecker(connector, registry, localServices, localConfigs, localNamespaces, access);
        FinishChecker finishChecker = new FinishChecker(selected, registry, localConfigs);
        MigrationOperations operations = new MigrationOperations(
                this::runner,
                reader,
                addresses,
                connector,
                checker,
                finishChecker,
                registry,
                members,
                incoming,
                workers);
        WriteEnabling writeEnabling = new WriteEnabling(this::runner, reader, connector, checker, journal);
        CutOver cutOver = new CutOver(
                this::runner, reader, selected, addresses, connector, registry, localServices, members, workers);
        SourceWrites writes = new SourceWrites(writeLog, () -> runner().shared().joinedMs(), members.others(), workers);
        HeldChanges held = new HeldChanges(this::runner, incoming, members.others(), workers);

        Lane calls = workers.open(CALLS);
        NativeDecoder decoder = new NativeDecoder(registry.limits());
        new MigrationCalls(methods, access, calls, decoder, operations, writeEnabling, cutOver).addAll();
        new WriteLogCalls(methods, access, calls, writes, this::runner, connector, localServices, localConfigs, journal)
                .addAll();
        new HeldChangeCalls(methods, access, calls, held).addAll();
        methods.later(MoveGrpc.getReportPairingMethod(), (report, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ReportPairing");
            return incoming.onReport(report, Text.host(caller.from()));
        });
        this.service = methods.service().build();
    }

    /** The kinds of source registries, by the schemes of their addresses. */
    private static Map<String, Source.Opener> openers(Workers workers) {
        // The lambdas keep the classes from being loaded before they are needed.
        return Map.of(
                "nacos",
                (address, load, listener) -> NacosSource.open(address, load, listener, workers),
                "roster",
                (address, load, listener) -> RosterSource.open(address, load, listener));
    }

    @Override
    public List<ProtectedService> definitions() {
        return List.of(new ProtectedService(service, Permission.OPERATE_ANY));
    }

    /** Goes on with a migration that an earlier run has saved. */
    @Override
    public synchronized void start() {
        if (runner != null || (file != null && file.isExpected())) {
            runner().shared().updateJournal();
            runner().serve();
        }
        isServing = true;
    }

    @Override
    public void stop() {
        close();
    }

    /** Stops synchronizing; the replicas stay. Calling it again has no effect. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (runner != null) {
            runner.close();
        }
    }

    /** Whether a running migration includes this namespace. Does not block. */
    public boolean covers(String namespace) {
        MigrationRunner current = runner;
        if (current == null) {
            return false;
        }
        MovePlan plan = current.shared().plan();
        List<String> only = plan.getSource().getNamespacesList();
        return plan.getState() == MoveStatus.State.STATE_RUNNING && (only.isEmpty() || only.contains(namespace));
    }

    /** The same without a pairing, whose clients stay with their site. */
    public boolean movesClientsOf(String namespace) {
        MigrationRunner current = runner;
        return current != null && !current.shared().plan().getOptions().getReserve() && covers(namespace);
    }

    /** Whether an instance is the replica of one at another site, and that site is silent. Does not block. */
    public boolean isOfSilentSite(Instance instance) {
        String mark = instance.metadata().get(MigrationMarks.MARK);
        return mark != null
                && MigrationMarks.isReserve(instance)
                && !incoming.isAlive(mark)
                && synchronizer().noneMatch(running -> running.isAlive(mark));
    }

    /** The problems of the link to another site. Does not block. */
    public Stream<Problem> problems() {
        return Stream.concat(incoming.problems(), synchronizer().flatMap(Synchronizer::problems));
    }

    private Stream<Synchronizer> synchronizer() {
        MigrationRunner current = runner;
        return Stream.ofNullable(current == null ? null : current.synchronizer());
    }

    private synchronized MigrationRunner runner() {
        if (runner == null) {
            runner = newRunner.get();
            if (isServing && !isClosed) {
                runner.serve();
            }
        }
        return runner;
    }
}
