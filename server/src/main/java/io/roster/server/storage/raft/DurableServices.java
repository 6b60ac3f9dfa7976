// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredDrains;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.SlowStart;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.Zones;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.format.TrafficMapper;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The durable data of all services. Only the thread that applies the log changes it. Thread: any; guarded by this object's monitor. */
final class DurableServices {

    /**
     * The limits for the merged metadata of overrides. They never change: the same log must always have the same effect. The
     * configured limits are checked before a command is written.
     */
    private static final Limits LIMITS = Limits.DEFAULT.withLengths(1 << 16);

    private final Map<ServiceName, ServiceData> services = new HashMap<>();

    /** Event loops read it without the monitor. */
    private volatile DurableUsage usage = DurableUsage.NONE;

    /** Null unless this is the state that readers see. */
    private @Nullable DurableBudgets budgets;

    /** The held drains of hosts, zones and applications. */
    private List<Drain> held = List.of();

    /** How many drains have been started. */
    private long drainRevision;

    /** The services that have overrides or drains. Read without the monitor. */
    private final Set<ServiceName> overridden = ConcurrentHashMap.newKeySet();

    /** The sum of the digests of all services. */
    private long servicesDigest;

    /** The time of the command that is being applied, or 0. */
    private long atMs;

    /** The zones that held drains select. */
    private final Zones zones;

    DurableServices(Zones zones) {
        this.zones = zones;
    }

    /**
     * Applies a command.
     *
     * @param index its position in the log
     * @throws RegistryException if it is refused; nothing was changed
     */
    synchronized Effect apply(DurableCommand<?> command, long index) {
        ServiceName name = command.service();
        ServiceData present = services.get(name);
        ServiceData data = present == null ? new ServiceData() : present;
        ServiceDataEditor editor = new ServiceDataEditor(name, data, LIMITS, index);
        beforeChange(name, data);
        Map<InstanceKey, Long> before = mayStart(command) ? periodsInTraffic(name) : null;
        Object value;
        try {
            value = command.applyTo(editor);
        } catch (RuntimeException failure) {
            throw DurableState.asRefusal(failure);
        } finally {
            afterChange(name, data);
        }
        if (data.isEmpty()) {
            services.remove(name);
        } else if (present == null) {
            services.put(name, data);
        }
        ServiceChange change = editor.change();
        if (before != null) {
            updateSlowStarts(name, before, change);
        }
        return Effect.of(Map.of(name, change), value);
    }

    /** Gives the next command its time. */
    synchronized void beforeCommand(long commandAtMs) {
        atMs = commandAtMs;
    }

    /** Whether a command may begin or end the slow start of a persistent instance. */
    private boolean mayStart(DurableCommand<?> command) {
        ServiceData data = data(command.service());
        return command instanceof DurableCommand.RegisterPersistentInstances register
                ? data.hasSlowStart() || register.instances().stream().anyMatch(ServiceData::hasOwnSlowStart)
                : !data.instances.isEmpty() && data.hasSlowStart();
    }

    /** The persistent instances that take calls, each with the period of its slow start. */
    private Map<InstanceKey, Long> periodsInTraffic(ServiceName name) {
        ServiceData data = data(name);
        ServiceSettings settings = MetadataView.typed(data.settings);
        Map<InstanceKey, Long> periods = new HashMap<>();
        data.instances.forEach((key, instance) -> {
            if (InstanceFacts.effective(
                            instance, false, data.ownOverride(key), allDrains(name, data, key, zones, spelledAs(key)))
                    .takesCalls()) {
                periods.put(key, TrafficRules.slowStartMs(settings, instance));
            }
        });
        return periods;
    }

    /** Compares addresses as strings, because a stored entry never changes its effect. */
    private static Predicate<Drain> spelledAs(InstanceKey key) {
        return drain ->
                drain.selector().by() != Drain.By.IP || drain.selector().value().equals(key.ip());
    }

    /** Ends the slow starts that are over, and begins those of the instances that the command has put into traffic. */
    private void updateSlowStarts(ServiceName name, Map<InstanceKey, Long> before, ServiceChange change) {
        Map<InstanceKey, Long> times = data(name).inTrafficSinceMs;
        Map<InstanceKey, Long> after = periodsInTraffic(name);
        Map.copyOf(times).forEach((key, sinceMs) -> {
            if (Math.max(0, atMs - sinceMs) >= Math.min(before.getOrDefault(key, 0L), after.getOrDefault(key, 0L))) {
                times.remove(key);
                change.inTrafficSinceMs.put(key, 0L);
            }
        });
        after.forEach((key, periodMs) -> {
            if (periodMs > 0 && !before.containsKey(key)) {
                change.inTrafficSinceMs.put(key, atMs == 0 ? ServiceChange.NOW : atMs);
                if (atMs != 0) {
                    times.put(key, atMs);
                }
            }
        });
    }

    /**
     * Applies a command about drains, and returns what it has changed in each service.
     *
     * @throws RegistryException if it is rejected; nothing was changed
     */
    synchronized Map<ServiceName, ServiceChange> apply(DrainCommand command) {
        Map<ServiceName, Set<InstanceKey>> instances = instancesOf(command);
        check(command, instances);
        Map<ServiceName, Map<InstanceKey, Long>> periods = new HashMap<>();
        for (ServiceName name : command.applyToHeld(held).equals(held) ? instances.keySet() : services.keySet()) {
            if (!data(name).instances.isEmpty() && data(name).hasSlowStart()) {
                periods.put(name, periodsInTraffic(name));
            }
        }
        replaceHeld(command.applyToHeld(held));
        drainRevision += command.action() == DrainCommand.Action.START ? 1 : 0;
        Map<ServiceName, ServiceChange> changes = new HashMap<>();
        instances.forEach((name, keys) -> {
            ServiceData data = services.computeIfAbsent(name, first -> new ServiceData());
            ServiceData before = data.about(keys);
            beforeChange(name, data);
            for (InstanceKey key : keys) {
                long revision = command.action() == DrainCommand.Action.START
                        ? drainRevision
                        : data.drains.getOrDefault(key, KeptDrains.NONE).revision();
                data.replaceDrains(key, new KeptDrains(command.applyTo(data.drainsOf(key)), revision));
            }
            afterChange(name, data);
            changes.put(name, before.changeTo(data.about(keys)));
            if (data.isEmpty()) {
                services.remove(name);
            }
        });
        periods.forEach((name, before) ->
                updateSlowStarts(name, before, changes.computeIfAbsent(name, first -> new ServiceChange())));
        return changes;
    }

    private void check(DrainCommand command, Map<ServiceName, Set<InstanceKey>> instances) {
        Long expected = command.expectedRevision();
        if (command.action() == DrainCommand.Action.END
                && instances.isEmpty()
                && command.applyToHeld(held).equals(held)) {
            throw RegistryException.notFound("no drain of the " + command.drain() + " is in force");
        } else if (expected != null && command.action() == DrainCommand.Action.START && expected != drainRevision) {
            throw RegistryException.aborted("nothing was drained, because another drain came first; try again");
        } else if (expected != null && command.action() == DrainCommand.Action.EXPIRE) {
            instances.forEach((name, keys) -> keys.forEach(key -> {
                KeptDrains kept = data(name).drains.get(key);
                if (kept == null || kept.revision() != expected) {
                    throw RegistryException.aborted("the drains of " + key + " have changed");
                }
            }));
        }
    }

    /** The instances whose own drains a command changes. */
    private Map<ServiceName, Set<InstanceKey>> instancesOf(DrainCommand command) {
        if (command.action() != DrainCommand.Action.END) {
            return command.instances();
        }
        Map<ServiceName, Set<InstanceKey>> found = new HashMap<>();
        for (ServiceName name :
                command.instances().isEmpty() ? overridden : command.instances().keySet()) {
            ServiceData data = data(name);
            for (InstanceKey key : command.instances().getOrDefault(name, data.overriddenKeys())) {
                List<Drain> drains = data.drainsOf(key);
                if (command.drain().scope().has(name, key)
                        && !command.applyTo(drains).equals(drains)) {
                    found.computeIfAbsent(name, first -> new HashSet<>()).add(key);
                }
            }
        }
        return found;
    }

    synchronized List<Drain> held() {
        return held;
    }

    synchronized long drainRevision() {
        return drainRevision;
    }

    /** From now on, charges all data to these budgets instead of the former ones; null stands for none. */
    synchronized void chargeTo(@Nullable DurableBudgets next) {
        chargeAll(DurableUsage::negated);
        budgets = next;
        chargeAll(UnaryOperator.identity());
    }

    private void chargeAll(UnaryOperator<DurableUsage> sign) {
        services.forEach((name, data) -> charge(name.namespace(), sign.apply(data.counted)));
        held.forEach(drain -> charge(drain.scope().namespace(), sign.apply(DurableUsage.ofHeld(drain))));
    }

    private void charge(String namespace, DurableUsage more) {
        if (budgets != null) {
            budgets.countStored(namespace, more);
        }
    }

    private void replaceHeld(List<Drain> next) {
        Multiset<Drain> before = HashMultiset.create(held);
        Multiset<Drain> after = HashMultiset.create(next);
        for (Drain ended : Multisets.difference(before, after)) {
            charge(ended.scope().namespace(), DurableUsage.ofHeld(ended).negated());
        }
        for (Drain started : Multisets.difference(after, before)) {
            charge(started.scope().namespace(), DurableUsage.ofHeld(started));
        }
        held = next;
    }

    private void beforeChange(ServiceName name, ServiceData data) {
        servicesDigest -= data.digest(name);
    }

    /** Charges only the difference, because other threads check the budgets meanwhile. */
    private void afterChange(ServiceName name, ServiceData data) {
        servicesDigest += data.digest(name);
        DurableUsage more = data.usage(name).minus(data.counted);
        data.counted = data.counted.plus(more);
        usage = usage().plus(more);
        charge(name.namespace(), more);
        if (data.overriddenKeys().isEmpty()) {
            overridden.remove(name);
        } else {
            overridden.add(name);
        }
    }

    DurableUsage usage() {
        return usage;
    }

    /** The number of persistent instances. */
    synchronized long instanceCount() {
        return usage.instances();
    }

    /** Whether a service has durable data. */
    synchronized boolean has(ServiceName service) {
        return services.containsKey(service);
    }

    /** The persistent instance of a service with this key, or null. */
    synchronized @Nullable Instance instance(ServiceName service, InstanceKey key) {
        ServiceData data = services.get(service);
        return data == null ? null : data.instances.get(key);
    }

    /** See {@link SlowStart#meant}. */
    synchronized Instance meant(ServiceName service, Instance given) {
        Instance present = instance(service, given.key());
        InstanceOverride override = data(service).ownOverride(given.key());
        return SlowStart.meant(given, present == null || override == null ? present : override.applyTo(present));
    }

    /** The services that have overrides or drains; may be iterated while they change. */
    Set<ServiceName> overridden() {
        return overridden;
    }

    /** A copy of what a service has about its instances with overrides or drains. */
    synchronized ServiceData overrides(ServiceName service) {
        return about(service, data(service).overriddenKeys());
    }

    /** A copy of what a service has about some instances. */
    synchronized ServiceData about(ServiceName service, Collection<InstanceKey> keys) {
        return data(service).about(keys);
    }

    synchronized DurableData.ShownService shown(ServiceName service) {
        ServiceData data = data(service);
        Map<InstanceKey, InstanceOverride> overrides = new HashMap<>();
        for (InstanceKey key : Sets.union(data.overriddenKeys(), held.isEmpty() ? Set.of() : data.instances.keySet())) {
            InstanceOverride own = data.ownOverride(key);
            List<Drain> drains = allDrains(service, data, key, zones, drain -> true);
            if (own != null || !drains.isEmpty()) {
                overrides.put(key, MetadataView.override(own, drains));
            }
        }
        return new DurableData.ShownService(
                MetadataView.settings(data.settings), Map.copyOf(data.instances), Map.copyOf(overrides));
    }

    /** The drains of an instance and, if it is persistent, the held ones that match it. */
    private List<Drain> allDrains(
            ServiceName service, ServiceData data, InstanceKey key, Zones zones, Predicate<Drain> isCounted) {
        InstanceOverride own = data.ownOverride(key);
        List<Drain> drains = new ArrayList<>(data.drainsOf(key));
        Instance instance = data.instances.get(key);
        if (instance != null && !held.isEmpty()) {
            String zone = zones.of(own == null ? instance : own.applyTo(instance));
            String app = instance.metadata().getOrDefault("application", service.name());
            InstanceKey canonical = key.canonical();
            held.stream()
                    .filter(isCounted)
                    .filter(drain -> drain.matches(service, canonical, canonical, zone, app))
                    .filter(drain -> !drains.contains(drain.withoutHold()))
                    .forEach(drains::add);
        }
        return drains;
    }

    synchronized Set<ServiceName> names() {
        return Set.copyOf(services.keySet());
    }

    /** What must change in a service to get from an earlier state to this one. */
    ServiceChange changeSince(DurableServices earlier, ServiceName service) {
        return earlier.data(service).changeTo(data(service));
    }

    private synchronized ServiceData data(ServiceName service) {
        return services.getOrDefault(service, new ServiceData());
    }

    synchronized long digest() {
        return servicesDigest + StateDigest.ofDrains(held, drainRevision);
    }

    /** Adds to a service what a record of a backup in the log has of it. */
    synchronized Effect apply(StoredService stored) {
        ServiceName name = StoredMapper.name(stored);
        List<InstanceKey> keys = Streams.concat(
                        stored.getClaimsList().stream().map(each -> each.getKey()),
                        stored.getOverridesList().stream().map(each -> each.getKey()),
                        stored.getDrainsList().stream().map(each -> each.getKey()))
                .map(StoredMapper::key)
                .toList();
        ServiceData before = about(name, keys);
        restore(stored);
        ServiceChange change = before.changeTo(about(name, keys));
        stored.getTrafficList()
                .forEach(each ->
                        change.inTrafficSinceMs.put(StoredMapper.key(each.getKey()), each.getInTrafficSinceMs()));
        return Effect.of(Map.of(name, change), null);
    }

    /** Adds to a service what a record has of it. */
    synchronized void restore(StoredService stored) {
        ServiceName name = StoredMapper.name(stored);
        ServiceData data = services.computeIfAbsent(name, unused -> new ServiceData());
        beforeChange(name, data);
        if (stored.hasSettings()) {
            data.settings = StoredMapper.settings(stored.getSettings());
        }
        stored.getClaimsList().forEach(claim -> data.put(StoredMapper.persistentInstance(claim)));
        stored.getOverridesList()
                .forEach(override -> data.putOverride(StoredMapper.key(override.getKey()), KeptOverride.of(override)));
        stored.getTrafficList()
                .forEach(
                        each -> data.inTrafficSinceMs.put(StoredMapper.key(each.getKey()), each.getInTrafficSinceMs()));
        stored.getDrainsList()
                .forEach(drains -> data.putDrains(StoredMapper.key(drains.getKey()), KeptDrains.of(drains)));
        afterChange(name, data);
    }

    /** Replaces the held drains. */
    synchronized void restore(StoredDrains stored) {
        replaceHeld(TrafficMapper.drains(stored));
        drainRevision = stored.getRevision();
    }

    /** The records of each service. They are created lazily from a copy that is made now. */
    synchronized List<Stream<Record>> records() {
        List<Stream<Record>> all = new ArrayList<>();
        if (drainRevision != 0) {
            all.add(Stream.of(Record.newBuilder()
                    .setHeldDrains(TrafficMapper.stored(held, drainRevision))
                    .build()));
        }
        services.forEach((name, data) -> {
            all.add(DurableRecords.of(name, data));
            if (!data.drains.isEmpty()) {
                all.add(DurableRecords.drainsOf(name, data));
            }
        });
        return all;
    }

    synchronized void clear() {
        chargeAll(DurableUsage::negated);
        usage = DurableUsage.NONE;
        servicesDigest = 0;
        services.clear();
        overridden.clear();
        held = List.of();
        drainRevision = 0;
    }
}
