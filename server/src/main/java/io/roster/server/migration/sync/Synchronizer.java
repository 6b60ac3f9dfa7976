// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.OwnValue;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.local.LocalClients;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.LocalNamespaces;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.local.ReplicaOwners;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.plan.WorkAssignment;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ServerReader;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceConnection;
import io.roster.server.migration.source.SourceConnector;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's part of a running migration: it finds the services and configurations of both sides, and keeps a {@link SyncItem} for
 * each one that is its turn. Thread: any; only {@link #close} and {@link #probeForLoss} block.
 */
public final class Synchronizer implements SourceReader.Listener {
    private static final Logger log = LoggerFactory.getLogger(Synchronizer.class);

    private static final long TICK_MS = 200;
    private static final long LINK_MS = 500;

    /** The pause between two searches for new names. */
    private static final long NAMES_MS = 2_000;

    /** The same for the names that the source's clients use. It takes requests for each client. */
    private static final long USAGE_MS = 60_000;

    /** Items that are compared in each second without a reason. Each takes two or three requests. */
    private static final int REFRESHED_PER_SECOND = 10;

    private static final long LEAST_REFRESH_MS = 60_000;

    /** The pause between two searches for the servers of the source, and the least period of their comparison. */
    private static final long SERVERS_MS = 5_000;

    /** The most services, and the most configurations, of one server. */
    private static final int MAX_ITEMS = 200_000;

    /** An item waits at most twice, once of these for the final comparison. So the queues never reach this bound. */
    private static final int MAX_WAITING = 10 * MAX_ITEMS;

    /** Lists of instances must not wait for durable values. The threads bound the parallel requests to the source. */
    private static final Purpose INSTANCES =
            new Purpose("migration-instances", "comparisons of instances", 6, MAX_WAITING);

    private static final Purpose VALUES =
            new Purpose("migration-values", "comparisons of durable values", 3, MAX_WAITING);

    /** A server of the source that does not respond must not delay the synchronization. */
    private static final Purpose SERVERS = new Purpose("migration-servers", "comparisons of servers", 3, MAX_WAITING);

    /** Seven periodic tasks, of which six may wait for long. Each is queued at most once. */
    private static final Purpose POLLING = new Purpose("migration-polling", "periodic tasks", 6, 7);

    /** How long {@link #close} waits for the running comparisons of each lane, which may be writing a file. */
    private static final long CLOSE_MS = 1_000;

    private final Registry registry;
    private final LocalServices localServices;
    private final LocalConfigs localConfigs;
    private final LocalNamespaces localNamespaces;
    private final LocalClients localClients;
    private final ChangeJournal journal;

    private final Members members;

    private final SharedPlan shared;
    private final String origin;
    private final SyncedDigests agreed;
    private final SourceLoad load = new SourceLoad();
    private final SourceConnection connection;
    private final Map<ServiceName, InstanceSync> services = new ConcurrentHashMap<>();
    private final Map<ConfigKey, ConfigSync> configs = new ConcurrentHashMap<>();
    private final Lane urgent;
    private final Lane other;
    private final Lane servers;
    private final Lane timers;
    private final NamespaceSync namespaces;
    private final AccountSync accounts;
    private final AccountComparison siteAccounts;
    private final StandbyLink link;
    private final ReplicaOwners clients;
    private final FinalComparison finalComparison = new FinalComparison(this);
    private final AtomicInteger sourceLosses = new AtomicInteger();

    private volatile MovePlan plan;
    private volatile WorkAssignment assignment;

    /** Why the names of the source are not known; empty if they are. */
    private volatile Sentence namesProblem = MigrationText.MIRROR_READING.of();

    /** Since when nothing has differed; null while something does. */
    private volatile @Nullable Long equalSinceMs;

    private volatile boolean isClosed;
    private volatile long connectedAtMs;

    /** Null until the names that the source's clients use have been read. */
    private volatile @Nullable UsageRead usage;

    /** @param unknown why the names may be incomplete */
    private record UsageRead(Source source, WorkAssignment assignment, long atMs, String unknown) {}

    /** The services that wait for the bridges of a version of the plan. */
    private volatile Map.Entry<Long, List<InstanceSync>> bridging = Map.entry(0L, List.of());

    public Synchronizer(
            MovePlan first,
            SharedPlan shared,
            SourceConnector connector,
            Registry registry,
            LocalServices localServices,
            LocalConfigs localConfigs,
            LocalNamespaces localNamespaces,
            LocalClients localClients,
            ChangeJournal journal,
            AccessControl access,
            Members members,
            Workers workers) {
        this.registry = registry;
        this.localServices = localServices;
        this.localConfigs = localConfigs;
        this.localNamespaces = localNamespaces;
        this.localClients = localClients;
        this.journal = journal;

        this.members = members;

        this.shared = shared;
        this.plan = first;
        this.assignment = shared.assignment();
        this.origin = connector.address(first.getSource()).origin();
        this.agreed = shared.agreed();
        this.urgent = workers.open(INSTANCES);
        this.other = workers.open(VALUES);
        this.servers = workers.open(SERVERS);
        this.timers = workers.open(POLLING);
        this.clients = localClients.newReplicaOwners(origin, nowMs());
        this.connection = new SourceConnection(() -> connect(connector), this::nowMs, this::onConnected);
        this.namespaces = new NamespaceSync(this, registry, localNamespaces, journal);
        this.accounts = new AccountSync(this, shared, access, journal);
        this.siteAccounts = new AccountComparison(this, access, journal);
        this.link = new StandbyLink(this);
    }

    private Source connect(SourceConnector connector) throws IOException {
        Source source = connector.open(plan, load, this);
        connectedAtMs = members.wallClockMs();
        return isReserve() ? link.admit(source) : source;
    }

    void start() {
        findOwnNames();
        repeat(TICK_MS, connection::poll);
        repeat(TICK_MS, this::tick);
        repeat(1_000, load::onSecond);
        repeat(NAMES_MS, this::findNames);
        repeat(TICK_MS, this::findUsedNames);
        repeat(SERVERS_MS, () -> sourceServers().refresh());
        if (isReserve()) {
            repeat(LINK_MS, link::poll);
        }
    }

    private void repeat(long pauseMs, Runnable task) {
        Runnable step = SyncItem.logged(task);
        timers.offer(() -> {
            step.run();
            timers.every(pauseMs, step);
        });
    }

    Stream<SyncItem> items() {
        return Streams.concat(
                services.values().stream(),
                services.values().stream().map(each -> each.durable),
                services.values().stream().map(each -> each.servers),
                configs.values().stream(),
                Stream.of(namespaces, accounts, siteAccounts));
    }

    private void onConnected() {
        items().forEach(SyncItem::forgetResult);
        equalSinceMs = null;
        items().forEach(SyncItem::request);
    }

    /** The source has lost data while it was connected. What was seen there before proves no deletion. */
    void onSourceLoss() {
        sourceLosses.incrementAndGet();
        services.values().forEach(each -> each.durable.request());
    }

    int sourceLosses() {
        return sourceLosses.get();
    }

    /** Compares the newest configuration now: a source that has gone back lacks that one first. */
    void probeForLoss() {
        configs.values().stream()
                .filter(each -> each.publishedAtMs() > 0)
                .max(Comparator.comparingLong(ConfigSync::publishedAtMs))
                .map(SyncItem::run)
                .ifPresent(CompletableFuture::join);
    }

    private void tick() {
        WorkAssignment next = shared.assignment();
        if (!next.equals(assignment)) {
            assignment = next;
            findOwnNames();
            items().forEach(SyncItem::request);
        }
        journal.takeChanged().forEach(this::onPending);
        long nowMs = nowMs();
        items().forEach(item -> item.tick(nowMs));
        UsageRead used = usage;
        boolean isEqual = problem().isEmpty()
                && used != null
                && used.source() == source()
                && items().allMatch(item -> item.differences(nowMs).findAny().isEmpty()
                        && (equalSinceMs != null || !item.isWaiting(nowMs)));
        equalSinceMs = isEqual ? Objects.requireNonNullElse(equalSinceMs, nowMs) : null;
    }

    /** Also takes over the replicas that are here already. */
    private void findOwnNames() {
        for (String namespace : Sets.filter(localNamespaces.ids(), this::has)) {
            localServices.names(namespace).forEach(service -> {
                InstanceSync item = add(service);
                if (item != null) {
                    item.adopt().join();
                }
            });
            localConfigs.keys(namespace).forEach(this::add);
        }
        journal.subjects().forEach(this::onPending);
    }

    /** A change is compared also if neither side lists its subject any more, so that it does not stay pending. */
    private void onPending(ChangeSubject subject) {
        switch (subject.getKind()) {
            case KIND_CONFIG -> onConfig(ChangeSubjects.config(subject));
            case KIND_SERVICE ->
                Stream.ofNullable(add(ChangeSubjects.service(subject))).forEach(item -> {
                    item.request();
                    item.durable.request();
                });
            default -> namespaces.request();
        }
    }

    void findNames() {
        Source source = source();
        if (source == null) {
            return;
        }
        try {
            Set<String> all = new TreeSet<>(localNamespaces.ids());
            all.addAll(plan.getSource().getNamespacesList());
            source.reader().namespaces().forEach(each -> all.add(each.id()));
            ConfigReader theirs = source.reader().configs();
            for (String namespace : Iterables.limit(Sets.filter(all, this::has), LocalNamespaces.MAX_NAMESPACES)) {
                source.reader().services(namespace).forEach(this::add);
                if (theirs != null) {
                    theirs.keys(namespace).forEach(this::add);
                }
            }
            boolean isFull = services.size() >= MAX_ITEMS || configs.size() >= MAX_ITEMS;
            namesProblem = isFull ? MigrationText.MIRROR_FULL.of(MAX_ITEMS) : Sentence.EMPTY;
        } catch (IOException | RegistryException failure) {
            log.debug("the names of the source cannot be read", failure);
            namesProblem =
                    MigrationText.NAMES_UNREADABLE.of(Sentences.of(failure)).shown();
        }
    }

    private void findUsedNames() {
        Source source = source();
        UsageRead last = usage;
        WorkAssignment sharing = assignment;
        long nowMs = nowMs();
        // The first read waits for the instances, whose addresses lead to the clients that listen over HTTP.
        boolean isDue =
                (last != null && last.source() == source && last.assignment().equals(sharing))
                        ? nowMs - last.atMs() >= USAGE_MS
                        : namesProblem.isEmpty() && services.values().stream().noneMatch(each -> each.isWaiting(nowMs));
        if (source == null || !isDue) {
            return;
        }
        ClientReader.Usage found = UsedNames.find(
                source.reader(),
                key -> has(key.namespace()) && owns(key) && !configs.containsKey(key),
                service -> has(service.namespace()) && owns(service) && !services.containsKey(service));
        found.configs().forEach(this::add);
        found.services().forEach(this::add);
        usage = new UsageRead(source, sharing, nowMs(), found.unknown());
    }

    /** The item of a service, which is new if this server should have one. */
    private @Nullable InstanceSync add(ServiceName service) {
        boolean isWanted = has(service.namespace()) && owns(service) && services.size() < MAX_ITEMS;
        return isWanted
                ? services.computeIfAbsent(
                        service, name -> new InstanceSync(this, name, registry, localServices, journal))
                : services.get(service);
    }

    private @Nullable ConfigSync add(ConfigKey key) {
        boolean isWanted = has(key.namespace()) && owns(key) && configs.size() < MAX_ITEMS;
        return isWanted
                ? configs.computeIfAbsent(
                        key, name -> new ConfigSync(this, name, registry, localConfigs, members, journal))
                : configs.get(key);
    }

    @Override
    public void onService(ServiceName service) {
        Stream.ofNullable(add(service)).forEach(SyncItem::request);
    }

    @Override
    public void onConfig(ConfigKey key) {
        Stream.ofNullable(add(key)).forEach(SyncItem::request);
    }

    @Override
    public void onListTime(long ms) {
        if (StampClock.canHold(ms)) {
            registry.clock().rising().raiseTo(ms);
        }
    }

    /** Neither side has the service any more, or another server synchronizes it. */
    void drop(ServiceName service, InstanceSync item) {
        var unused = item.stop().thenRun(() -> {
            services.remove(service, item);
            // It may have returned just now.
            if (registry.exists(service) || journal.hasChanges(ChangeSubjects.of(service))) {
                onService(service);
            }
        });
    }

    void drop(ConfigKey key, ConfigSync item) {
        item.end();
        configs.remove(key, item);
        ConfigEntry entry = localConfigs.find(key);
        if (entry != null && entry.current() != null && mayWrite()) {
            add(key);
        }
    }

    /** The same migration has other bridges, or may write now. */
    synchronized void onPlan(MovePlan next) {
        boolean hasOtherBridges = !next.getBridgesMap().equals(plan.getBridgesMap())
                || next.getExpectedUntilMs() != plan.getExpectedUntilMs();
        boolean hasOtherAccess = next.getReadOnly() != plan.getReadOnly();
        boolean hasOtherOwn = next.getOwnCount() != plan.getOwnCount();
        plan = next;
        if (hasOtherOwn) {
            items().filter(item -> !item.holds.all().isEmpty()).forEach(SyncItem::request);
        }
        if (hasOtherAccess) {
            log.info("the migration is {} now", next.getReadOnly() ? "read-only" : "two-way");
            connection.replace();
            items().forEach(SyncItem::forgetResult);
        }
        if (hasOtherBridges) {
            List<InstanceSync> concerned = services.entrySet().stream()
                    .filter(each -> registry.snapshot(each.getKey()).all().instances().stream()
                            .anyMatch(instance -> isMoving(instance.key())))
                    .map(Map.Entry::getValue)
                    .toList();
            bridging = Map.entry(next.getVersion(), concerned);
            concerned.forEach(SyncItem::request);
        }
    }

    /** The version of the plan if its bridges are in place, else 0. */
    synchronized long bridgedVersion() {
        return bridging.getValue().stream().allMatch(item -> item.isEnded() || item.planVersion() >= bridging.getKey())
                ? plan.getVersion()
                : 0;
    }

    /** The numbers and differences of this server's items. */
    MoveStatus status() {
        long nowMs = nowMs();
        Long sinceMs = equalSinceMs;
        StatusReport report = new StatusReport(nowMs);
        services.forEach((service, item) -> {
            if (owns(service)) {
                report.addService(service, item);
            }
        });
        configs.values().forEach(report::addConfig);
        report.addDifferences(namespaces);
        report.addDifferences(accounts);
        report.addDifferences(siteAccounts);
        sourceServers().warnings().forEach(each -> report.addNote(MigrationText.SOURCE_SERVERS.of(), each));
        accounts.notes().forEach(report::addNote);
        UsageRead used = usage;
        MoveStatus.Builder status =
                report.status().setLoad(load.numbers().setSubscriptions(source() == null ? 0 : services.size()));
        if (isReserve()) {
            // The instances of the other datacenter are meant to stay there.
            status.clearRemainingServices();
        }
        Sentences.set(
                used == null ? MigrationText.USAGE_NOT_READ.of() : Sentence.of(used.unknown()),
                status::setUsageUnknown,
                status::setCodedUsageUnknown);
        Sentences.set(problem(), status::setProblem, status::setCodedProblem);
        return (sinceMs == null
                                || status.getDifferencesCount() > 0
                                || !status.getProblem().isEmpty()
                        ? status
                        : status.setEqualMs(nowMs - sinceMs))
                .build();
    }

    private ServerReader sourceServers() {
        Source source = source();
        return source == null ? ServerReader.SINGLE : source.reader().cluster();
    }

    /** Whether Roster has all data of the source, for this server's items. Empty while that is not known. */
    Optional<Boolean> hasAllData() {
        long nowMs = nowMs();
        boolean lacksData = items().anyMatch(item -> item.lacksData(nowMs));
        boolean isCompared = equalSinceMs != null || items().noneMatch(item -> item.isWaiting(nowMs));
        UsageRead used = usage;
        boolean isCurrent = used != null && used.source() == source();
        return problem().isEmpty() && (lacksData || (isCompared && isCurrent))
                ? Optional.of(!lacksData)
                : Optional.empty();
    }

    Sentence problem() {
        if (!mayWrite()) {
            return MigrationText.MIRROR_IN_MINORITY.of();
        }
        return connection.problem().isEmpty() ? namesProblem : connection.problem();
    }

    /** @param isFinished whether the replicas go; they stay if only the server stops */
    void close(boolean isFinished) {
        isClosed = true;
        timers.close();
        servers.close();
        // Running comparisons are not interrupted, and those that wait return at once.
        Source source = source();
        if (source != null) {
            if (isFinished && isReserve()) {
                link.finish(source);
            }
            services.values()
                    .forEach(item -> urgent.offer(() -> item.flush(source).join()));
        }
        urgent.finish(CLOSE_MS);
        other.finish(0);
        if (isFinished) {
            List<CompletableFuture<?>> stopping = new ArrayList<>();
            services.values()
                    .forEach(
                            item -> item.inTurn(() -> stopping.add(item.stop())).join());
            stopping.forEach(CompletableFuture::join);
            clients.close();
            try {
                for (InstanceSync item : source == null ? List.<InstanceSync>of() : services.values()) {
                    item.removeReplicas(Objects.requireNonNull(source));
                }
            } catch (IOException | RegistryException failure) {
                log.warn("some replicas stay in the source registry until they expire: {}", failure.getMessage());
            }
        }
        connection.close();
        urgent.finish(CLOSE_MS);
        other.finish(CLOSE_MS);
    }

    StandbyLink link() {
        return link;
    }

    /** Whether this is a pairing whose other site has responded lately, and gives its replicas here this mark. */
    public boolean isAlive(String mark) {
        return mark.equals(origin) && link.isAlive();
    }

    /** The problems of a pairing. An operator watches a migration, so that has none. */
    public Stream<Problem> problems() {
        return isReserve() ? link.problems() : Stream.empty();
    }

    /** Whether an operator has declared some part of a subject each side's own. */
    boolean isOwn(Sentence subject) {
        String name = subject.shown().text();
        return plan.getOwnList().stream().anyMatch(own -> own.getSubject().equals(name));
    }

    /** The same for one part. */
    boolean isOwn(Sentence subject, Sentence part) {
        return plan.getOwnCount() > 0
                && plan.getOwnList()
                        .contains(OwnValue.newBuilder()
                                .setSubject(subject.shown().text())
                                .setPart(part.shown().text())
                                .build());
    }

    /** Whether a change here is older than the copying of sealed values and parents. */
    boolean precedesCopying(PendingChange change) {
        return !plan.hasCopyStart()
                || change.getFirstIndex() <= plan.getCopyStart().getIndex();
    }

    /** The same for the time of a change in the source. */
    boolean precedesCopying(long atMs) {
        return !plan.hasCopyStart() || atMs < plan.getCopyStart().getAtMs();
    }

    FinalComparison finalComparison() {
        return finalComparison;
    }

    ReplicaOwners clients() {
        return clients;
    }

    MovePlan plan() {
        return plan;
    }

    SyncedDigests agreed() {
        return agreed;
    }

    public SourceConnection connection() {
        return connection;
    }

    /** When the present connection began, by the clock that dates the versions of configurations. */
    long connectedAtMs() {
        return connectedAtMs;
    }

    /** Null while it cannot be reached. */
    @Nullable
    public Source source() {
        return connection.source();
    }

    /** The mark of the replicas here. */
    public String origin() {
        return origin;
    }

    /** The mark of the replicas there. */
    String mark() {
        return "roster-" + plan.getId();
    }

    boolean owns(Object item) {
        return assignment.owns(item.toString());
    }

    boolean mayWrite() {
        return assignment.mayWrite();
    }

    /** Throws unless this server has its durable data and knows that the migration is still running. */
    void checkMayMerge() {
        localConfigs.checkPresent();
        if (!shared.isRunning(plan.getId())) {
            throw RegistryException.unavailable(MigrationText.MIRROR_IN_MINORITY.of());
        }
    }

    boolean mayRemove() {
        return assignment.mayRemove() && !localClients.mayMissInstances();
    }

    public boolean has(String namespace) {
        return (plan.getSource().getNamespacesCount() == 0 && !Namespace.isOfLoadTest(namespace))
                || plan.getSource().getNamespacesList().contains(namespace);
    }

    /** Whether an operator has announced that the client of an instance switches. HTTP clients do so without a bridge. */
    boolean isMoving(InstanceKey key) {
        long untilMs = plan.getExpectedUntilMs();
        return bridgedUntilMs(key) != 0 || (untilMs != 0 && !shared.times().isOver(untilMs));
    }

    /** 0 if it has no bridge now. */
    long bridgedUntilMs(InstanceKey key) {
        long untilMs =
                plan.getBridgesCount() == 0 ? 0 : plan.getBridgesOrDefault(Text.address(key.ip(), key.port()), 0);
        return untilMs != 0 && !shared.times().isOver(untilMs) ? untilMs : 0;
    }

    boolean isReserve() {
        return plan.getOptions().getReserve();
    }

    /** Two sites keep their own overrides of ephemeral instances, because no client switches between them. */
    boolean syncsOverrides() {
        return !isReserve() && origin.startsWith("nacos:");
    }

    boolean prefersOurs() {
        return plan.getOptions().getConflicts() == StartMoveRequest.Conflicts.CONFLICTS_OURS;
    }

    long refreshMs() {
        return Math.max(LEAST_REFRESH_MS, 1_000L * (services.size() + configs.size()) / REFRESHED_PER_SECOND);
    }

    long serverComparisonMs() {
        return Math.max(SERVERS_MS, 1_000L * services.size() / REFRESHED_PER_SECOND);
    }

    Executor serverThreads() {
        return servers::offer;
    }

    /** For lists, which must not wait for configurations. */
    Executor urgentThreads() {
        return urgent::offer;
    }

    Executor otherThreads() {
        return other::offer;
    }

    boolean isClosed() {
        return isClosed;
    }

    long nowMs() {
        return registry.nowMs();
    }
}
