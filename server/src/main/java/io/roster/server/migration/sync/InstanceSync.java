// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.server.client.Client;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Synchronizes the ephemeral instances of one service, and compares the lists that both sides give their clients. */
final class InstanceSync extends SyncItem implements SnapshotListener {
    private static final long PERIOD_MS = 15_000;
    private static final long WAITING_MS = 1_000;

    private final ServiceName service;
    private final Registry registry;
    private final LocalServices localServices;

    private final SourceReplicas remote;
    private final OverrideSync overrides;
    private final DisabledInstances disabled;
    private final DepartedInstances departed;

    /** Its settings and persistent instances. */
    final ServiceSync durable;

    final ServerComparison servers;

    private @Nullable WantedReplicas wanted;
    private @Nullable Source connection;
    private SourceReader.@Nullable Listing listing;
    private List<Set<Instance>> persistent = List.of(Set.of(), Set.of());
    private boolean isSubscribed;

    /** The version of the plan with which it was last synchronized. */
    private volatile long planVersion;

    private volatile int countHere;
    private volatile int countThere;
    private volatile boolean hasRejections;
    private volatile boolean isRejectedThere;

    InstanceSync(
            Synchronizer synchronizer,
            ServiceName service,
            Registry registry,
            LocalServices localServices,
            ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.urgentThreads());
        this.service = service;
        this.registry = registry;
        this.localServices = localServices;

        this.remote = new SourceReplicas(service, synchronizer.mark(), synchronizer.syncsOverrides());
        this.overrides = new OverrideSync(service, localServices, synchronizer, remote);
        this.disabled = new DisabledInstances(service);
        this.departed = new DepartedInstances(localServices::probe, this::request);
        this.servers = new ServerComparison(synchronizer, service, journal);
        this.durable = new ServiceSync(synchronizer, service, registry, localServices, journal);
    }

    @Override
    String namespace() {
        return service.namespace();
    }

    @Override
    Sentence subject() {
        return CommonText.SERVICE.of(service);
    }

    @Override
    long periodMs() {
        return PERIOD_MS;
    }

    @Override
    public void onSnapshot(ServiceSnapshot snapshot) {
        request();
    }

    /** Takes over the replicas that an earlier run or another server has made here, before they end with it. */
    CompletableFuture<?> adopt() {
        return runInTurn(this::adoptNow);
    }

    private void adoptNow() {
        try {
            if (wanted == null && !isEnded() && registry.exists(service)) {
                syncAlone();
            }
        } catch (RegistryException refusal) {
            // The first comparison reports it.
            request();
        }
    }

    @Override
    void syncAlone() {
        localServices.check(service);
        List<ClaimView> claims = localServices.claims(service);
        if (wanted == null && awaitsSwitch()) {
            overrides.adopt(claims);
        }
        overrides.copyForArrivals(claims);
        writeHere(claims, update(claims, null));
    }

    @Override
    List<Sentence> sync(Source source) throws IOException {
        localServices.check(service);
        long version = synchronizer.plan().getVersion();
        boolean isOwned = synchronizer.owns(service);
        SourceReader.Listing before = listing;
        SourceReader.Listing now = source.reader().follow(service);
        listing = now;
        List<ClaimView> claims = localServices.claims(service);
        if (source != connection) {
            connection = source;
            wanted(claims).onConnection(synchronizer.connection().connectedMs());
            remote.onConnection();
            overrides.onConnection();
        }
        overrides.copyForArrivals(claims);
        SourceReader.Listing all = synchronizer.syncsOverrides()
                ? disabled.addTo(now, source.reader(), claims, synchronizer.nowMs(), synchronizer.refreshMs())
                : withoutOtherPairings(now);
        Map<InstanceKey, String> refusals = new HashMap<>();
        Map<InstanceKey, Instance> theirs = LocalServices.byKey(all.instances().stream()
                .map(overrides::forReplicaHere)
                .filter(each -> !MigrationMarks.isCopy(each) && isCopied(each) && isAccepted(each, refusals)));
        WantedReplicas copies = update(claims, theirs);
        if (writeHere(claims, copies)) {
            claims = localServices.claims(service);
        }
        if (isOwned && synchronizer.mayWrite() && synchronizer.syncsOverrides()) {
            remote.onList(all, synchronizer.nowMs());
            if (overrides.sync(source, all, claims)) {
                claims = localServices.claims(service);
                copies = update(claims, theirs);
            }
            if (overrides.isWaiting()) {
                again(OverrideSync.EDIT_PAUSE_MS);
            }
        }
        Map<InstanceKey, Instance> there = isOwned ? marked(copies.there(), synchronizer.mark()) : Map.of();
        if (isOwned && synchronizer.mayWrite() && !synchronizer.plan().getReadOnly()) {
            long nowMs = synchronizer.nowMs();
            remote.update(source, all, there, synchronizer.mayRemove(), nowMs);
            if (remote.renew(source, there, returning(claims), synchronizer.nowMs())) {
                again(0);
            }
            if (remote.isWaiting(nowMs)) {
                again(WAITING_MS);
            }
        }
        planVersion = version;
        if (copies.isWaiting() || !departed.all().isEmpty() || !isOwned) {
            again(WAITING_MS);
        }
        noticeDurableChanges(claims, now, before);
        if (isOwned ? isGone(claims, all) : ownReplicas(claims).isEmpty()) {
            // In this order: the next item of the service may subscribe at once.
            source.reader().unfollow(service);
            synchronizer.drop(service, this);
        }
        if (!isOwned) {
            return List.of();
        }
        if (!now.equals(before)) {
            servers.request();
        }
        isRejectedThere = there.keySet().stream().anyMatch(key -> remote.refusal(key) != null);
        hasRejections = !refusals.isEmpty() || !overrides.refusals().isEmpty();
        List<Sentence> found = new ListDifferences(remote, synchronizer.plan().getReadOnly(), departed())
                .of(claims, withoutOtherPairings(now), copies, refusals);
        overrides
                .refusals()
                .forEach((key, reason) ->
                        found.add(MigrationText.OVERRIDE_NOT_COPIED.of(Text.address(key.ip(), key.port()), reason)));
        return found;
    }

    /** The replicas of a lost site stay there until they expire, also after a new site was paired. */
    private SourceReader.Listing withoutOtherPairings(SourceReader.Listing all) {
        return !synchronizer.isReserve()
                ? all
                : new SourceReader.Listing(
                        all.instances().stream()
                                .filter(each -> !MigrationMarks.isCopy(each)
                                        || !MigrationMarks.isReserve(each)
                                        || MigrationMarks.isFrom(each, synchronizer.mark()))
                                .toList(),
                        all.isProtected());
    }

    /** The lists also differ while clients switch and the source stops, but then it is the source that lacks something. */
    @Override
    boolean lacksData(long nowMs) {
        return super.lacksData(nowMs) && (hasRejections || !isCompared());
    }

    /** Drains and overrides stay with their site, so the lists may differ. */
    @Override
    boolean differsOnPurpose() {
        return !hasRejections && !isRejectedThere;
    }

    /** The instances that have left the source, and are still listed here. */
    Set<InstanceKey> departed() {
        return departed.all().keySet();
    }

    /** Whether the operator may point the address of the source at Roster, without announcing it. */
    private boolean awaitsSwitch() {
        return synchronizer.plan().getReadOnly() && synchronizer.syncsOverrides();
    }

    /** Between two sites, persistent instances are a reserve, too. Else {@link ServiceSync} has them. */
    private boolean isCopied(Instance instance) {
        return (instance.isEnabled() || synchronizer.syncsOverrides())
                && (!instance.isPersistent() || synchronizer.isReserve());
    }

    /** The instances with a bridge, unless a stream keeps them registered here. */
    private Predicate<InstanceKey> returning(List<ClaimView> claims) {
        return key -> synchronizer.bridgedUntilMs(key) != 0
                && claims.stream()
                        .map(ClaimView::registration)
                        .noneMatch(each -> each.instance().key().equals(key)
                                && !each.isLeased()
                                && !MigrationMarks.isCopy(each.instance()));
    }

    private boolean isAccepted(Instance instance, Map<InstanceKey, String> refusals) {
        try {
            localServices.check(instance);
            return true;
        } catch (RegistryException refusal) {
            refusals.put(instance.key(), refusal.text());
            return false;
        }
    }

    private WantedReplicas wanted(List<ClaimView> claims) {
        if (wanted == null) {
            wanted = new WantedReplicas(LocalServices.byKey(claims.stream()
                    .map(claim -> claim.registration().instance())
                    .filter(each -> MigrationMarks.isFrom(each, synchronizer.origin()))));
        }
        return wanted;
    }

    private WantedReplicas update(List<ClaimView> claims, @Nullable Map<InstanceKey, Instance> theirs) {
        if (!isSubscribed) {
            registry.subscribe(service, this, "");
            isSubscribed = true;
        }
        Map<InstanceKey, Instance> ours = LocalServices.originals(claims);
        ours.values().removeIf(each -> !isCopied(each));
        if (theirs != null) {
            // A stream's registration may be left from an earlier connection, which only its own member knows.
            // So it must not prevent the bridge of a client that is at the source.
            claims.stream()
                    .filter(claim -> claim.isNewest() && !claim.registration().isLeased())
                    .map(claim -> claim.effective().key())
                    .filter(key -> theirs.containsKey(key) && synchronizer.bridgedUntilMs(key) != 0)
                    .forEach(ours::remove);
        }
        if (synchronizer.syncsOverrides()
                && (connection == null || connection.reader().keepsOverrides())) {
            claims.stream()
                    .filter(claim -> claim.isNewest()
                            && (claim.override() != null || !claim.drains().isEmpty()))
                    .forEach(claim -> ours.computeIfPresent(
                            claim.effective().key(), (key, effective) -> overrides.forReplicaThere(claim)));
        }
        WantedReplicas copies = wanted(claims);
        copies.update(ours, theirs, synchronizer::bridgedUntilMs, synchronizer.nowMs());
        if (synchronizer.syncsOverrides()
                && connection != null
                && !connection.reader().isStandalone()) {
            copies.keepBesideStale(connected(claims), synchronizer.nowMs());
        }
        if (awaitsSwitch()) {
            departed.update(ours.keySet(), theirs, synchronizer.nowMs());
        } else {
            departed.clear();
        }
        countHere = copies.countHere();
        countThere = copies.countThere();
        return copies;
    }

    /** The instances of the Nacos clients that are connected here. A replica cannot replace their gRPC registrations. */
    private static Set<InstanceKey> connected(List<ClaimView> claims) {
        return claims.stream()
                .map(ClaimView::registration)
                .filter(each -> each.client().info().protocol().equals("nacos")
                        && !each.isAbandoned()
                        && !each.isAwaitingReturn())
                .map(each -> each.instance().key())
                .collect(Collectors.toSet());
    }

    private Map<InstanceKey, Instance> marked(Map<InstanceKey, Instance> instances, String origin) {
        instances.replaceAll((key, instance) -> MigrationMarks.of(instance, origin, synchronizer.isReserve()));
        return instances;
    }

    private Map<InstanceKey, Instance> ownReplicas(List<ClaimView> claims) {
        Client client = synchronizer.clients().of(service);
        return LocalServices.byKey(claims.stream()
                .map(ClaimView::registration)
                .filter(claim -> claim.client() == client)
                .map(Registration::instance));
    }

    /** Returns whether it has changed something. */
    private boolean writeHere(List<ClaimView> claims, WantedReplicas copies) {
        Client client = synchronizer.clients().of(service);
        Map<InstanceKey, Instance> present = ownReplicas(claims);
        Map<InstanceKey, Instance> next = marked(copies.here(), synchronizer.origin());
        marked(departed.all(), synchronizer.origin()).forEach(next::putIfAbsent);

        List<Registration> all = claims.stream()
                .map(ClaimView::registration)
                .filter(claim -> MigrationMarks.isFrom(claim.instance(), synchronizer.origin()))
                .toList();
        Map<InstanceKey, Client> newest = all.stream()
                .collect(Collectors.toMap(
                        claim -> claim.instance().key(), Registration::client, (first, older) -> first));
        if (!synchronizer.owns(service)) {
            // Another server has the service now. Each replica goes when that one has made its own the newest.

            next.keySet().removeIf(key -> !client.equals(newest.get(key)));
        }
        boolean isChanged =
                !next.equals(present) || next.keySet().stream().anyMatch(key -> !client.equals(newest.get(key)));
        if (isChanged) {
            localServices.execute(new EphemeralCommand.ReplaceInstances(service, client, List.copyOf(next.values())));
        }
        for (Client former : all.stream()
                .filter(Registration::isAwaitingReturn)
                .map(Registration::client)
                .distinct()
                .toList()) {
            // The saved state has restored it.
            localServices.execute(new EphemeralCommand.ReplaceInstances(service, former, List.of()));
            isChanged = true;
        }
        return isChanged;
    }

    @SuppressWarnings("ReferenceEquality") // See SourceReader.follow.
    private void noticeDurableChanges(
            List<ClaimView> claims, SourceReader.Listing now, SourceReader.@Nullable Listing before) {
        Set<Instance> here = Set.copyOf(LocalServices.originals(claims).values().stream()
                .filter(Instance::isPersistent)
                .toList());
        Set<Instance> there = Set.copyOf(
                now.instances().stream().filter(Instance::isPersistent).toList());
        List<Set<Instance>> both = List.of(here, there);
        boolean isNewThere = before != null
                && before.instances().isEmpty()
                && !now.instances().isEmpty();
        // A list does not show settings, nor the health while it is protected.
        boolean isHidden = before != null
                && now != before
                && (now.instances().equals(before.instances()) || (now.isProtected() && !there.isEmpty()));
        if (!both.equals(persistent) || isNewThere || isHidden) {
            durable.request();
        }
        persistent = both;
    }

    private boolean isGone(List<ClaimView> claims, SourceReader.Listing now) {
        return claims.isEmpty()
                && now.instances().isEmpty()
                && remote.isEmpty()
                && !registry.exists(service)
                && durable.isGone();
    }

    /** Ends it; its replicas stay. Only for the running step. Completes when the service's durable data is compared no more. */
    CompletableFuture<?> stop() {
        end();
        servers.end();
        if (isSubscribed) {
            registry.unsubscribe(service, this);
        }
        return durable.stop();
    }

    /** Removes its replicas from the source, after it has stopped. */
    void removeReplicas(Source source) throws IOException {
        long nowMs = synchronizer.nowMs();
        SourceReader.Listing all =
                disabled.addTo(source.reader().follow(service), source.reader(), List.of(), nowMs, PERIOD_MS);
        remote.update(source, all, Map.of(), true, nowMs);
    }

    /** Completes the edits of overrides that it has begun. */
    CompletableFuture<?> flush(Source source) {
        return runInTurn(() -> overrides.flush(source));
    }

    long planVersion() {
        return planVersion;
    }

    int countHere() {
        return countHere;
    }

    int countThere() {
        return countThere;
    }
}
