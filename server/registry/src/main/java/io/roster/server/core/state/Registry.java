// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.CloseReason;
import io.roster.server.client.SliceDigests;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableChange;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.command.RemoteChange;
import io.roster.server.core.listener.ServiceNamesListener;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.report.HeldRemovals;
import io.roster.server.core.report.OverrideView;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.ServerClock;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The registered instances of all services. Every change goes through this class, whatever its source. Each
 * service belongs to one {@link RegistryShard}. A command from that shard's loop is applied at once; one from another
 * thread waits in the shard's mailbox.
 *
 * <p>Thread: any; no method blocks.
 */
public final class Registry {

    /** About the time in which a shard works through a full mailbox. */
    private static final long OVERLOADED_MS = 500;

    private final List<RegistryShard> shards;
    private final List<ServiceNamesListener> namesListeners = new CopyOnWriteArrayList<>();
    private final Limits limits;
    private final RegistryCounters counters;
    private final CommandBacklog backlog;
    private final NextChange nextChange = new NextChange();
    private final AtomicLong rejected = new AtomicLong();
    private final SliceDigests ownDigests = new SliceDigests();
    private final EurekaIds eurekaIds = new EurekaIds();
    private final Histories histories;
    private final TrafficSettings traffic;
    private final Inheritance inheritance = new Inheritance(this);
    private final CallerLists lists = new CallerLists(this);
    private final InstanceNames instanceNames = new InstanceNames(this);
    private final RegistryIndex index = new RegistryIndex(this);
    private final long epoch;
    private final ServerClock clock;

    /**
     * @param loops one shard is made for each
     * @param epoch identifies this run of the server; revisions of different epochs cannot be compared
     */
    public Registry(List<? extends EventLoop> loops, Limits limits, TrafficSettings traffic, long epoch) {
        this.limits = limits;
        this.counters = new RegistryCounters(RegistryBudgets.of(limits));
        this.backlog = new CommandBacklog(counters.budgets.heap());
        this.traffic = traffic;
        this.epoch = epoch;
        this.clock = new ServerClock(loops.get(0));
        this.shards = loops.stream()
                .map(loop -> new RegistryShard(
                        loop,
                        clock.rising(),
                        limits,
                        traffic,
                        counters,
                        nextChange,
                        namesListeners,
                        ownDigests,
                        eurekaIds,
                        lists.states().removed(),
                        epoch))
                .toList();
        this.histories = new Histories(shards, this::shardOf);
    }

    public RegistryBudgets budgets() {
        return counters.budgets;
    }

    public List<RegistryShard> shards() {
        return shards;
    }

    /**
     * The digests of what this server's clients have registered, without persistent instances. The shard with the number
     * {@code slice % shards} changes a slice.
     */
    public SliceDigests ownDigests() {
        return ownDigests;
    }

    public Limits limits() {
        return limits;
    }

    public TrafficSettings traffic() {
        return traffic;
    }

    public Inheritance inheritance() {
        return inheritance;
    }

    /** The lists for the queries of clients. */
    public CallerLists lists() {
        return lists;
    }

    public RegistryIndex index() {
        return index;
    }

    public InstanceNames instanceNames() {
        return instanceNames;
    }

    public EurekaIds eurekaIds() {
        return eurekaIds;
    }

    public long epoch() {
        return epoch;
    }

    public ServerClock clock() {
        return clock;
    }

    /** The server's monotonic clock in milliseconds; its origin has no meaning. */
    public long nowMs() {
        return shards.get(0).loop().nowMs();
    }

    /**
     * Applies a command. Its outcome comes after every reader can see the effect, on the loop that owns the service; if
     * there is no room to wait for that loop, it is refused at once on the caller's thread (RESOURCE_EXHAUSTED).
     */
    public <T extends @Nullable Object> void apply(EphemeralCommand<T> command, Ack<T> ack) {
        RegistryShard shard = shardOf(command.service());
        if (shard.loop().inLoop()) {
            shard.apply(command, true, ack);
            return;
        }
        Runnable release;
        try {
            release = backlog.add(command);
        } catch (RegistryException full) {
            rejected.incrementAndGet();
            ack.done(Outcome.refused(full));
            return;
        }
        boolean isQueued = shard.loop().offer(() -> {
            release.run();
            shard.apply(command, true, ack);
        });
        if (!isQueued) {
            release.run();
            ack.done(Outcome.refused(overloaded()));
        }
    }

    /** Applies a command with saved data; never refused because of a limit. */
    public <T extends @Nullable Object> void restore(EphemeralCommand<T> command, Ack<T> ack) {
        RegistryShard shard = shardOf(command.service());
        shard.loop().run(() -> shard.apply(command, false, ack));
    }

    /**
     * Makes a change of durable data visible that is in the log. Never refused, whatever waits in the mailbox of the shard.
     *
     * @param visible called after every reader can see the effect
     */
    public void applyDurable(ServiceName service, DurableChange change, Ack<@Nullable Void> visible) {
        lists.onConfigured(change.settings());
        // Always posted: an earlier change may still wait in the mailbox.
        post(service, target -> target.applyDurable(change), visible);
    }

    /**
     * Forgets a service that has ended by itself in the last minute; else NOT_FOUND, or FAILED_PRECONDITION while it has instances.
     */
    public void forget(ServiceName service, Ack<@Nullable Void> ack) {
        post(service, ServiceEditor::forget, ack);
    }

    private void post(ServiceName service, Consumer<ServiceEditor> work, Ack<@Nullable Void> ack) {
        RegistryShard shard = shardOf(service);
        shard.loop().execute(() -> shard.edit(service, work, ack));
    }

    /** Counts a command that was not applied here. */
    public void count(DurableCommand<?> command, boolean isApplied) {
        counters.countCommand(command, isApplied);
    }

    /**
     * Applies changes of another server's registrations. Never refused, whatever waits in the mailbox of
     * the shard.
     *
     * @param visible called after every reader can see the effect
     */
    public void applyRemote(ServiceName service, RemoteChange change, Ack<@Nullable Void> visible) {
        RegistryShard shard = shardOf(service);
        shard.loop().run(() -> shard.edit(service, target -> target.applyRemote(change), visible));
    }

    /**
     * Applies a heartbeat that a client of this server has sent to another server of the cluster. A registration that has
     * ended is not renewed.
     */
    public void applyReport(ServiceName service, ClaimKey claim) {
        RegistryShard shard = shardOf(service);
        shard.loop().run(() -> shard.edit(service, target -> target.applyReport(claim), Ack.ignored()));
    }

    /** Removes all registrations of a closed client. If it was lost, self-preservation may hold this back. */
    public void release(Client client, CloseReason reason) {
        ClientEdit.run(this, client, (target, keys) -> target.release(client, keys, reason), () -> {});
    }

    /** Removes some registrations of a missing client; never refused. */
    public void release(Client client, CloseReason reason, Predicate<Registration> isDue) {
        ClientEdit.run(this, client, isDue, (target, keys) -> target.release(client, keys, reason), () -> {});
    }

    /**
     * Replicates a client's registrations again, because they carry what other members know of the client.
     *
     * @param isSaved whether the registry snapshot has the changed fact, too
     */
    public void onClientChanged(Client client, boolean isSaved) {
        Registration.of(client).stream()
                .collect(Collectors.groupingBy(claim -> shardOf(claim.service())))
                .forEach((shard, claims) -> shard.loop().execute(() -> shard.onClientChanged(claims, isSaved)));
    }

    /**
     * Gives what a client has registered with another server to the same client of this server. Consumers see no
     * difference.
     *
     * @param done runs on any thread when it has taken effect
     */
    public void adopt(Client former, Client successor, Runnable done) {
        ClientEdit.run(this, former, (target, keys) -> target.adopt(former, successor, keys), done);
    }

    /**
     * Removes what a client has not repeated on its present stream; never refused.
     *
     * @param done runs on any thread when it has taken effect
     */
    public void complete(Client client, Runnable done) {
        int number = client.sessionNumber();
        ClientEdit.run(this, client, (target, keys) -> target.deregisterBefore(client, number), done);
    }

    /**
     * The list of a service as every reader sees it now. An unknown service has an empty list; its revision is at least
     * every earlier one of this service and below every later one.
     */
    public ServiceSnapshot snapshot(ServiceName service) {
        return inheritance.orInherited(shardOf(service).services().snapshot(service));
    }

    /** Whether a service has an instance, an override or settings of its own. */
    public boolean exists(ServiceName service) {
        return shardOf(service).services().names().contains(service);
    }

    /**
     * Whether a service is a Dubbo interface of which this server remembers no instance, not even an inherited one.
     * Dubbo's consumers subscribe to each interface although its providers may register only their application, so such
     * a subscription is neither a problem nor a dependency.
     */
    public boolean isUnregisteredDubboInterface(ServiceName service) {
        return service.isDubboInterface()
                && inheritance.lineage().withAncestors(service.namespace()).stream()
                        .map(service::in)
                        .noneMatch(each -> shardOf(each).remembers(each));
    }

    /**
     * Calls a listener with the service's list now and with every later one. The service need not exist.
     *
     * @param account is charged for the service while it does not exist; may be empty
     * @throws RegistryException RESOURCE_EXHAUSTED if there is no room for the service
     */
    public void subscribe(ServiceName service, SnapshotListener listener, String account) {
        RegistryShard shard = shardOf(service);
        shard.services().checkRoomForSubscriber(service, listener, account);
        shard.loop().run(() -> shard.subscribe(service, listener, account, inheritance));
    }

    /** The same without a limit or a charge. */
    public void listen(ServiceName service, SnapshotListener listener) {
        RegistryShard shard = shardOf(service);
        shard.loop().run(() -> shard.subscribe(service, listener, "", inheritance));
    }

    /** Ends {@link #subscribe}. */
    public void unsubscribe(ServiceName service, SnapshotListener listener) {
        RegistryShard shard = shardOf(service);
        shard.loop().run(() -> shard.unsubscribe(service, listener, inheritance));
    }

    /** Calls a listener for each service that begins or ceases to exist from now on. */
    public void onServiceNames(ServiceNamesListener listener) {
        namesListeners.add(listener);
    }

    /** Whether a service has a registered instance of a kind, visible or not. */
    public boolean hasKind(ServiceName service, boolean isPersistent) {
        ServiceState state = shardOf(service).find(service);
        return state != null && (isPersistent ? state.hasPersistent() : state.hasEphemeral());
    }

    /** The same without the replicas of another site, which are ephemeral whatever their originals are. */
    public boolean hasOwnKind(ServiceName service, boolean isPersistent) {
        ServiceState state = shardOf(service).find(service);
        return state != null && (isPersistent ? state.hasPersistent() : state.hasOwnEphemeral());
    }

    /** What operators have set for a whole service. */
    public ServiceSettings settings(ServiceName service) {
        ServiceState state = shardOf(service).find(service);
        return state == null ? ServiceSettings.DEFAULT : state.settings();
    }

    /** The present facts of a service, with those of its ancestors. The service need not exist. */
    public CompletableFuture<ServiceFacts> facts(ServiceName service) {
        RegistryShard shard = shardOf(service);
        CompletableFuture<ServiceFacts> own = CompletableFuture.supplyAsync(
                () -> {
                    ServiceState state = shard.find(service);
                    return state == null
                            ? new ServiceFacts(service, ServiceSettings.DEFAULT, traffic.zones(), List.of(), null)
                            : state.facts();
                },
                shard.loop()::execute);
        String parent = inheritance.lineage().parentOf(service.namespace());
        return parent == null ? own : own.thenCombine(facts(service.in(parent)), ServiceFacts::withParent);
    }

    /** Replaces all held drains. Completes when every reader can see the effect. */
    public CompletableFuture<Void> hold(List<Drain> drains) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        Runnable oneIsDone = Futures.afterCalls(shards.size(), () -> applied.complete(null));
        shards.forEach(shard -> shard.loop().execute(() -> shard.hold(drains, oneIsDone)));
        return applied.thenCompose(all -> whenPublished());
    }

    /** Every registration of a service, visible or not. */
    public CompletableFuture<List<ClaimView>> claims(ServiceName service) {
        RegistryShard shard = shardOf(service);
        return CompletableFuture.supplyAsync(() -> ClaimViews.of(shard.find(service), nowMs()), shard.loop()::execute);
    }

    /**
     * The newest registration of each instance with this address in a service. Fails with a RegistryException
     * (RESOURCE_EXHAUSTED) if the loop of the service is overloaded.
     */
    public CompletableFuture<List<ClaimView>> claimsAt(ServiceName service, String ip, int port) {
        return read(service, state -> ClaimViews.at(state, ip, port, nowMs()));
    }

    /** The newest registrations that have a key as any of their names. Its cost does not grow with the service. */
    public CompletableFuture<List<Registration>> named(ServiceName service, InstanceKey key) {
        return read(
                service,
                state -> state == null
                        ? List.of()
                        : state.named(key).filter(state::isNewest).distinct().toList());
    }

    /** See {@link AddressClaims#hasReplicaOfMissingClient}. */
    CompletableFuture<Boolean> hasReplicaOfMissingClient(ServiceName service, ClaimKey meant) {
        return read(service, state -> state != null && AddressClaims.hasReplicaOfMissingClient(state, meant));
    }

    private <T> CompletableFuture<T> read(ServiceName service, Function<@Nullable ServiceState, T> reader) {
        RegistryShard shard = shardOf(service);
        CompletableFuture<T> found = new CompletableFuture<>();
        if (!shard.loop().offer(() -> found.complete(reader.apply(shard.find(service))))) {
            found.completeExceptionally(overloaded());
        }
        return found;
    }

    private RegistryException overloaded() {
        rejected.incrementAndGet();
        return RegistryException.exhausted("the server is overloaded; try again in " + OVERLOADED_MS + " ms")
                .retryAfter(OVERLOADED_MS);
    }

    /** The recent changes of services. */
    public Histories histories() {
        return histories;
    }

    /** Completes when readers can see the effect of each command that waits for the loop of the service now. */
    public CompletableFuture<Void> whenPublished(ServiceName service) {
        return whenPublished(shardOf(service));
    }

    /** The same for all services. */
    public CompletableFuture<Void> whenPublished() {
        return CompletableFuture.allOf(
                shards.stream().map(Registry::whenPublished).toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Void> whenPublished(RegistryShard shard) {
        Executor loop = shard.loop()::execute;
        // After the first task the commands are executed, after the second one their lists are published.
        return CompletableFuture.runAsync(() -> {}, loop).thenRunAsync(() -> {}, loop);
    }

    /** Every override in force. */
    public CompletableFuture<List<OverrideView>> overrides() {
        return EventLoop.gather(shards, RegistryShard::loop, RegistryShard::overrides);
    }

    /** The services in which self-preservation holds removals back. */
    public CompletableFuture<List<HeldRemovals>> heldRemovals() {
        return EventLoop.gather(shards, RegistryShard::loop, RegistryShard::heldRemovals);
    }

    /** What this server's clients have registered: each service as it was at some moment during the call. */
    public CompletableFuture<List<ServiceRecord>> records() {
        return RegistryShard.copyAll(shards, RegistryShard::copy);
    }

    /** A number that grows with every change. */
    public long changes() {
        return shards.stream().mapToLong(RegistryShard::changes).sum();
    }

    /** Runs a task once, at the next change, on the loop that makes it. The task must not block. */
    public void onNextChange(Runnable task) {
        nextChange.whenChanged(task);
    }

    /**
     * Calls a listener for each service whose facts or list may have changed, before the change is acknowledged. It runs on
     * the service's loop and must not block.
     */
    public void onServiceChanged(Consumer<ServiceName> listener) {
        nextChange.listen(listener);
    }

    /** The namespaces that have a service, sorted. */
    public List<String> namespaces(int most) {
        List<String> found = new ArrayList<>();
        Iterator<ServiceName> rest = names(null, null, null);
        while (rest.hasNext() && found.size() < most) {
            String namespace = rest.next().namespace();
            found.add(namespace);
            rest = names(null, null, new ServiceName(namespace + '\0', "", ""));
        }
        return found;
    }

    /**
     * Iterates over the names of existing services, sorted, however many there are.
     *
     * @param namespace the namespace, or null for all
     * @param group the group, or null for all; only together with a namespace
     * @param after the name to start after, or null
     */
    public Iterator<ServiceName> names(
            @Nullable String namespace, @Nullable String group, @Nullable ServiceName after) {
        return ServiceNames.of(shards, namespace, group, after);
    }

    /** The shard that owns a service. */
    public RegistryShard shardOf(ServiceName service) {
        return shards.get(service.slice() % shards.size());
    }

    /** The registry in numbers. */
    public RegistryStats stats() {
        return counters.stats(shards, rejected.get());
    }
}
