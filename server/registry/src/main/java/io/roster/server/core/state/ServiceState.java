// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.VipAddresses;
import io.roster.server.core.model.VisibleInstance;
import io.roster.server.core.report.RemovalReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One service: its registrations, overrides and settings, and the list that was last published.
 *
 * <p>A claim is one client's registration of an instance. If several clients register the same instance, consumers see
 * the newest claim.
 *
 * <p>Thread: the shard's loop, except for the snapshot of its list and {@link #settings()}, which any thread may read.
 */
public final class ServiceState {

    private final ServiceName name;
    private final ServiceObserver observer;

    private final PublishedList list;
    private final InstanceClaims instances = new InstanceClaims();
    private int claims;
    private int leased;

    /** The number of persistent registrations. */
    private int persistent;

    /** The number of registrations that are a reserve for multi-datacenter failover; see {@link MigrationMarks}. */
    private int reserves;

    private int reserveCopies;

    /** Whether consumers see the failover instances. */
    private boolean isReserveListed;

    /** The number of registrations with another VIP address; see {@link VipAddresses}. */
    private int otherVips;

    private boolean areOtherVipsHidden;

    private volatile boolean hasEphemeral;
    private volatile boolean hasOwnEphemeral;
    private volatile boolean hasPersistent;
    private volatile Controls controls = Controls.NONE;

    /** Null until an address rule affects a registration. */
    private volatile @Nullable Aliases aliases;

    /** The spellings of the addresses in all keys of all registrations. */
    private final Spellings spellings = new Spellings();

    private @Nullable RecentRemovals recentRemovals;
    private volatile ServiceSettings settings = ServiceSettings.DEFAULT;

    /** Whether the service is in the shard's list of names. */
    boolean listed;

    /** The account that is charged for it, or empty. Only {@link ServiceDirectory} sets it. */
    String payer = "";

    /** The account that pays while only subscribers keep it. Only {@link ServiceDirectory} sets it. */
    String subscriber = "";

    /** Whether it has listeners, and only implicit ones. Only {@link ServiceDirectory} sets it. */
    boolean isImplicit;

    /** The highest {@link Registration#arrivedMs} that it has had. */
    long lastArrivalMs = Long.MIN_VALUE;

    /** The row in the table of services with leases, or -1. Only {@link LeasedServices} uses it. */
    int leasesRow = -1;

    /** The recent changes; null before the first one. Only {@link RecentChanges} sets it; any thread may test it. */
    volatile RecentChanges.@Nullable Changes history;

    /**
     * @param published the list that readers see until the first change
     */
    ServiceState(ServiceName name, ServiceSnapshot published, ServiceObserver observer) {
        this.name = name;
        this.list = new PublishedList(this, published, observer);
        this.observer = observer;
    }

    PublishedList list() {
        return list;
    }

    ServiceName name() {
        return name;
    }

    /** The claim of one of this server's clients on an instance, or null. */
    @Nullable
    Registration find(String clientId, InstanceKey key) {
        return instances.find(clientId, key, false);
    }

    /** The claim of a client on an instance, or null. */
    @Nullable
    Registration find(Client client, InstanceKey key) {
        Registration claim = instances.newest(key);
        while (claim != null && claim.client() != client) {
            claim = claim.older;
        }
        return claim;
    }

    /** The newest claim on an instance that a client of this id has with another server, or null. */
    @Nullable
    Registration findRemote(String clientId, InstanceKey key) {
        return instances.find(clientId, key, true);
    }

    /** The claims on an instance, the newest first. */
    List<Registration> claims(InstanceKey key) {
        return instances.of(key);
    }

    /** Adds a claim; the one with the highest stamp is the newest of its instance. */
    void add(Registration claim) {
        InstanceKey key = claim.instance().key();
        boolean wasAlive = recentRemovals != null && isAlive(key);
        beforeChange(key);
        Registration head = list.hasSlowStarts() || aliases != null ? instances.newest(key) : null;
        if (head != null) {
            claim.succeed(head);
        }
        instances.add(claim);
        index(claim);
        list.onRegistered(claim);
        observer.onAdded(claim);
        claims++;
        leased += claim.lease() == null ? 0 : 1;
        countKind(claim, 1);
        if (recentRemovals != null) {
            recentRemovals.update(wasAlive, isAlive(key));
        }
    }

    /**
     * Removes a claim.
     *
     * @return false if it is not there
     */
    boolean remove(Registration claim) {
        InstanceKey key = claim.instance().key();
        boolean wasAlive = recentRemovals != null && isAlive(key);
        beforeChange(key);
        Registration next = isNewest(claim) ? claim.older : null;
        if (!instances.remove(claim)) {
            return false;
        }
        unindex(claim);
        if (next != null) {
            next.inTrafficSinceMs = claim.inTrafficSinceMs;
            next.isSinceGiven = false;
            observer.onNewest(next);
        }
        observer.onRemoved(claim);
        claims--;
        leased -= claim.lease() == null ? 0 : 1;
        countKind(claim, -1);
        if (recentRemovals != null) {
            recentRemovals.release(claim);
            recentRemovals.update(wasAlive, isAlive(key));
        }
        return true;
    }

    private void index(Registration claim) {
        countSpellings(claim, 1);
        if (Aliases.isNeededFor(claim)) {
            Aliases present = Objects.requireNonNullElseGet(aliases, Aliases::new);
            present.add(claim);
            aliases = present;
        }
    }

    private void unindex(Registration claim) {
        countSpellings(claim, -1);
        if (aliases != null && Aliases.isNeededFor(claim)) {
            aliases.remove(claim);
        }
    }

    private void countSpellings(Registration claim, int more) {
        spellings.count(claim.instance().key(), more);
        for (int i = 0; i < claim.otherKeys().size(); i++) {
            spellings.count(claim.otherKeys().get(i), more);
        }
    }

    /** The spellings in which the addresses of this service are registered. Any thread. */
    Spellings spellings() {
        return spellings;
    }

    /** The claims that have a key as any of their names, in any spelling. */
    Stream<Registration> named(InstanceKey key) {
        return spellings.all(key).flatMap(each -> Stream.concat(claims(each).stream(), aliased(each).stream()));
    }

    /** The index of the registrations that an address rule has affected, or null if there has been none. Any thread. */
    @Nullable
    Aliases aliases() {
        return aliases;
    }

    /** The claims that have several keys, and this one among them. Any thread. */
    List<Registration> aliased(InstanceKey key) {
        Aliases present = aliases;
        return present == null
                ? List.of()
                : present.at(key).stream()
                        .filter(claim -> claim.instance().key().cluster().equals(key.cluster()))
                        .toList();
    }

    /**
     * The key under which a claim's override and drains are stored: the first of its keys that has any and that no
     * other instance shares, or else its listed key. See {@link InstanceNames#stored}. Any thread.
     */
    InstanceKey storedKey(Registration claim) {
        InstanceKey listed = claim.instance().key();
        return Aliases.keys(claim)
                .filter(key -> controls.has(key)
                        && spellings
                                .all(key)
                                .flatMap(each -> aliased(each).stream())
                                .allMatch(each -> each.instance().key().isSame(listed)))
                .findFirst()
                .orElse(listed);
    }

    /** The spellings of a key that have an override or a drain; else the registered ones; else the key itself. */
    List<InstanceKey> storedSpellings(InstanceKey key) {
        List<InstanceKey> found = controls.stored(key);
        if (found.isEmpty()) {
            found = spellings
                    .all(key)
                    .filter(each -> instances.newest(each) != null)
                    .toList();
        }
        return found.isEmpty() ? List.of(key) : found;
    }

    /** Sets a claim's slow start and former addresses, as replicated by another member or saved by an earlier run. */
    void setTraffic(Registration claim, TrafficRecord traffic) {
        if (!traffic.equals(claim.traffic())) {
            beforeChange(claim.instance().key());
            observer.onRemoved(claim);
            unindex(claim);
            claim.traffic(traffic);
            index(claim);
            list.onRegistered(claim);
            observer.onAdded(claim);
        }
    }

    void onClientUpdated(Registration claim) {
        observer.onClientUpdated(claim);
    }

    void setInTrafficSince(Registration claim, long sinceMs) {
        if (claim.inTrafficSinceMs != sinceMs) {
            beforeChange(claim.instance().key());
            observer.onRemoved(claim);
            claim.inTrafficSinceMs = sinceMs;
            observer.onAdded(claim);
        }
    }

    private void countKind(Registration claim, int more) {
        otherVips += VipAddresses.hasOther(name, claim.instance()) ? more : 0;
        if (MigrationMarks.isReserve(claim.instance())) {
            reserves += more;
            reserveCopies +=
                    MigrationMarks.isCopy(claim.instance()) && !claim.instance().isPersistent() ? more : 0;
        }
        persistent += claim.instance().isPersistent() ? more : 0;
        boolean hasEphemeralNow = claims > persistent;
        if (hasEphemeral != hasEphemeralNow) {
            hasEphemeral = hasEphemeralNow;
        }
        boolean hasOwnEphemeralNow = claims > persistent + reserveCopies;
        if (hasOwnEphemeral != hasOwnEphemeralNow) {
            hasOwnEphemeral = hasOwnEphemeralNow;
        }
        boolean hasPersistentNow = persistent > 0;
        if (hasPersistent != hasPersistentNow) {
            hasPersistent = hasPersistentNow;
        }
    }

    /** The newest registration of an instance, as health checks need it; null if there is none. */
    @Nullable
    CheckedInstance checked(InstanceKey key) {
        Registration head = instances.newest(key);
        return head == null ? null : new CheckedInstance(head, controls.overrideOf(head), settings);
    }

    /** See {@link CheckListener#awaitFirstCheck}. */
    boolean awaitFirstCheck(Registration claim) {
        return claim.mayHaveCheck()
                && observer.awaitFirstCheck(new CheckedInstance(claim, controls.overrideOf(claim), settings));
    }

    /** Whether an ephemeral instance is registered. Any thread. */
    boolean hasEphemeral() {
        return hasEphemeral;
    }

    /**
     * Whether an ephemeral instance is registered, not counting failover replicas from another datacenter. Any thread.
     */
    boolean hasOwnEphemeral() {
        return hasOwnEphemeral;
    }

    /** Whether a persistent instance is registered. Any thread. */
    boolean hasPersistent() {
        return hasPersistent;
    }

    /** Marks a claim as unhealthy for missing heartbeats, or as alive again. Clears a suspended eviction. */
    void markTimedOut(Registration claim, boolean isTimedOut) {
        InstanceKey key = claim.instance().key();
        boolean wasAlive = recentRemovals != null && isAlive(key);
        beforeChange(key);
        list.changes().because(isTimedOut ? ChangeReason.HEARTBEATS_MISSING : ChangeReason.HEARTBEATS_RETURNED, claim);
        observer.onRemoved(claim);
        claim.timedOut(isTimedOut);
        claim.held(false);
        observer.onAdded(claim);
        if (recentRemovals != null) {
            recentRemovals.release(claim);
            recentRemovals.update(wasAlive, isAlive(key));
        }
    }

    /** Marks a claim as unhealthy because its health check fails, or as healthy again. */
    void markFailing(Registration claim, boolean isFailing) {
        beforeChange(claim.instance().key());
        list.changes().because(isFailing ? ChangeReason.CHECK_FAILED : ChangeReason.CHECK_PASSED, claim);
        observer.onRemoved(claim);
        claim.failing(isFailing);
        observer.onAdded(claim);
    }

    /** Suspends the eviction of a claim, which stays listed although its client is lost. */
    void holdRemoval(Registration claim, RecentRemovals removals) {
        beforeChange(claim.instance().key());
        claim.held(true);
        removals.hold(claim);
        removals.update(true, false);
    }

    /** The recent removals that self-preservation counts, or null if there are none. */
    @Nullable
    RecentRemovals recentRemovals() {
        return recentRemovals;
    }

    void recentRemovals(@Nullable RecentRemovals removals) {
        recentRemovals = removals;
    }

    /** Whether applying the decision to this claim turns a live instance into an unhealthy or removed one. */
    boolean isLastAlive(Registration claim, HealthDecision decision) {
        if (!isNewest(claim) || !claim.isAlive()) {
            return false;
        }
        return decision == HealthDecision.MARK_UNHEALTHY || claim.older == null || !claim.older.isAlive();
    }

    private boolean isAlive(InstanceKey key) {
        Registration head = instances.newest(key);
        return head != null && head.isAlive();
    }

    /** Whether self-preservation has suspended evictions in this service. */
    boolean isSelfPreserving() {
        return recentRemovals != null && recentRemovals.isHolding();
    }

    /** How many instances have an alive newest claim. */
    int countAlive() {
        int count = 0;
        for (Registration head : instances.newest()) {
            count += head.isAlive() ? 1 : 0;
        }
        return count;
    }

    /**
     * Records the current state of an instance for the next diff. Must be called before any change of what consumers
     * see of an instance.
     */
    void beforeChange(InstanceKey key) {
        Registration head = instances.newest(key);
        list.changes()
                .add(new VisibleInstance(key, head == null ? null : visible(head)), head == null ? null : facts(head));
    }

    /** Records why a registration was removed, for the service's history. */
    void removedBecause(RemovalReason reason, Registration claim) {
        list.changes().because(claim.isRemote() ? ChangeReason.REMOVED_ELSEWHERE : ChangeReason.of(reason), claim);
    }

    /** What consumers should see of an instance: null if it is not registered or is disabled or hidden. */
    @Nullable
    public Instance visible(InstanceKey key) {
        Registration head = instances.newest(key);
        return head == null ? null : visible(head);
    }

    /**
     * Lists or hides the instances that depend on the others: those with another VIP address, and the failover
     * instances. Called before each list is published, so that no intermediate list is empty or mixed.
     */
    void updateFallbacks() {
        if (otherVips > 0
                && areOtherVipsHidden
                        != instances.newest().stream()
                                .anyMatch(head -> VipAddresses.hidesOthers(name, head.instance()))) {
            beforeFallback(each -> VipAddresses.hasOther(name, each), areOtherVipsHidden);
            areOtherVipsHidden = !areOtherVipsHidden;
        }
        if (reserves > 0 && isReserveListed != MigrationMarks.needsReserve(VipAddresses.listed(facts()))) {
            beforeFallback(MigrationMarks::isReserve, !isReserveListed);
            isReserveListed = !isReserveListed;
        }
    }

    private void beforeFallback(Predicate<Instance> isAffected, boolean willBeListed) {
        for (Registration head : instances.newest()) {
            if (isAffected.test(head.instance())) {
                beforeChange(head.instance().key());
                list.changes().because(willBeListed ? ChangeReason.REGISTERED : ChangeReason.REPLACED, head);
            }
        }
    }

    boolean hasOtherVips() {
        return otherVips > 0;
    }

    /** Whether a claim is hidden because it has another Eureka VIP address; see {@link VipAddresses}. */
    boolean isHiddenByVip(Registration claim) {
        return areOtherVipsHidden && VipAddresses.hasOther(name, claim.instance());
    }

    private @Nullable Instance visible(Registration head) {
        if (isHiddenByVip(head) || (reserves > 0 && !isReserveListed && MigrationMarks.isReserve(head.instance()))) {
            return null;
        }
        Instance effective = InstanceFacts.effective(
                head.instance(), !head.health().isHealthy(), controls.overrideOf(head), drainsOf(head));
        return effective.isEnabled() ? effective.starting(head.startingPercent) : null;
    }

    /** The current facts from which consumers' lists are computed, without those of the parent namespace. */
    ServiceFacts facts() {
        return new ServiceFacts(
                name,
                settings,
                observer.zones(),
                instances.newest().stream().map(this::facts).toList(),
                null);
    }

    InstanceFacts facts(Registration claim) {
        return new InstanceFacts(
                claim.instance(),
                claim.otherKeys(),
                claim.isTimedOut(),
                claim.isFailing(),
                claim.selectedApp(),
                controls.overrideOf(claim),
                drainsOf(claim),
                claim.inTrafficSinceMs);
    }

    List<Drain> drainsOf(Registration claim) {
        return controls.drainsOf(claim, controls.held, observer.zones());
    }

    /** What consumers should see of the whole service, in any order. */
    Instance[] visible() {
        List<Instance> visible = new ArrayList<>(instances.size());
        for (Registration head : instances.newest()) {
            Instance instance = visible(head);
            if (instance != null) {
                visible.add(instance);
            }
        }
        return visible.toArray(new Instance[0]);
    }

    /** The overrides and drains, to be read only. */
    Controls controls() {
        return controls;
    }

    /** Sets an override or, with null, removes it. */
    void override(InstanceKey key, @Nullable InstanceOverride override) {
        beforeControl(key);
        observer.onConfigured(this);
        ownControls().setOverride(key, override);
    }

    /** Replaces the drains that are stored under a key. */
    void drains(InstanceKey key, List<Drain> drains) {
        beforeControl(key);
        ownControls().setDrains(key, drains);
    }

    /** Replaces the held drains by those whose scope has this service. */
    void hold(List<Drain> all) {
        List<Drain> held = all.isEmpty()
                ? all
                : all.stream().filter(drain -> drain.scope().has(name)).toList();
        if (!held.equals(controls.held)) {
            for (Registration head : instances.newest()) {
                if (!controls.drainsOf(head, held, observer.zones()).equals(drainsOf(head))) {
                    beforeControl(head);
                }
            }
            ownControls().held = held;
        }
    }

    private void beforeControl(InstanceKey key) {
        list.changes();
        named(key).filter(this::isNewest).forEach(this::beforeControl);
    }

    /** Counts as a change of the service, so that the {@link RegistryIndex} reads it again. Any thread. */
    void onClientIdentityChanged(Registration claim) {
        observer.loop().execute(() -> {
            onClientUpdated(claim);
            if (isNewest(claim)) {
                list.changes();
            }
        });
    }

    private Controls ownControls() {
        if (controls == Controls.NONE) {
            controls = new Controls();
        }
        return controls;
    }

    private void beforeControl(Registration head) {
        beforeChange(head.instance().key());
        list.changes().because(ChangeReason.OVERRIDDEN, head);
    }

    /** What operators have set for the whole service. Any thread. */
    ServiceSettings settings() {
        return settings;
    }

    void settings(ServiceSettings newSettings) {
        list.changes().add(settings);
        settings = newSettings;
        if (newSettings.policy().slowStartMs() > 0 && !list.hasSlowStarts()) {
            list.useSlowStarts();
            // A member that had the rule earlier has guessed when these entered traffic, so they are replicated again.
            for (Registration claim : instances.newest()) {
                if (claim.isOwn()) {
                    observer.onRemoved(claim);
                    observer.onAdded(claim);
                }
            }
        }
        observer.onConfigured(this);
    }

    boolean hasLeases() {
        return leased > 0;
    }

    /**
     * Whether the service has a registration, an override, a drain or settings of its own; listeners alone do not make a
     * service.
     */
    boolean exists() {
        return claims > 0 || !controls.isEmpty() || !settings.isDefault();
    }

    int claimCount() {
        return claims;
    }

    /** Visits every claim. The visitor may remove the claim it is given, and no other. */
    void forEachClaim(Consumer<Registration> visitor) {
        instances.forEach(visitor);
    }

    boolean isNewest(Registration claim) {
        return instances.isNewest(claim);
    }

    /** The registrations, to be read only: {@link #add} and {@link #remove} change them. */
    InstanceClaims instances() {
        return instances;
    }
}
