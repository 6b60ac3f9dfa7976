// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import com.google.common.collect.Maps;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.StoredMapper;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

    /** The number of persistent instances and their estimated memory. */
    private long instanceCount;

    private long instanceBytes;

    private long overrideCount;

    /** The services that have overrides. Read without the monitor. */
    private final Set<ServiceName> overridden = ConcurrentHashMap.newKeySet();

    /** The sum of the digests of all services. */
    private long servicesDigest;

    /**
     * The effect of a command.
     *
     * @param value what the command returned
     */
    record Applied<T extends @Nullable Object>(
            ServiceChange change, @Nullable T value) {}

    /**
     * Applies a command.
     *
     * @param index its position in the log
     * @throws RegistryException if it is refused; nothing was changed
     */
    synchronized <T extends @Nullable Object> Applied<T> apply(DurableCommand<T> command, long index) {
        ServiceName name = command.service();
        ServiceData present = services.get(name);
        ServiceData data = present == null ? new ServiceData() : present;
        ServiceDataEditor editor = new ServiceDataEditor(name, data, LIMITS, index);
        count(name, data, -1);
        T value;
        try {
            value = command.applyTo(editor);
        } catch (RuntimeException failure) {
            throw DurableState.asRefusal(failure);
        } finally {
            count(name, data, 1);
        }
        if (data.isEmpty()) {
            services.remove(name);
        } else if (present == null) {
            services.put(name, data);
        }
        return new Applied<>(editor.change(), value);
    }

    private void count(ServiceName name, ServiceData data, int sign) {
        servicesDigest += sign * data.digest(name);
        instanceCount += (long) sign * data.instances.size();
        instanceBytes += sign * data.instanceBytes;
        overrideCount += (long) sign * data.overrides.size();
        if (data.overrides.isEmpty()) {
            overridden.remove(name);
        } else {
            overridden.add(name);
        }
    }

    /** The number of persistent instances. */
    synchronized long instanceCount() {
        return instanceCount;
    }

    /** Their estimated memory. */
    synchronized long instanceBytes() {
        return instanceBytes;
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

    synchronized long overrideCount() {
        return overrideCount;
    }

    /** The services that have overrides; may be iterated while they change. */
    Set<ServiceName> overridden() {
        return overridden;
    }

    synchronized Map<InstanceKey, KeptOverride> overrides(ServiceName service) {
        return Map.copyOf(data(service).overrides);
    }

    /** A copy of what a service has about some instances. */
    synchronized ServiceData about(ServiceName service, Collection<InstanceKey> keys) {
        return data(service).about(keys);
    }

    synchronized SubjectData copy(ServiceName service) {
        ServiceData data = data(service);
        return new SubjectData(
                null,
                null,
                data.settings,
                Map.copyOf(data.instances),
                Map.copyOf(Maps.transformValues(data.overrides, KeptOverride::values)));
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
        return servicesDigest;
    }

    /** Adds to a service what a record has of it. */
    synchronized void restore(StoredService stored) {
        ServiceName name = StoredMapper.name(stored);
        ServiceData data = services.computeIfAbsent(name, unused -> new ServiceData());
        count(name, data, -1);
        if (stored.hasSettings()) {
            data.settings = StoredMapper.settings(stored.getSettings());
        }
        stored.getClaimsList().forEach(claim -> data.put(StoredMapper.persistentInstance(claim)));
        stored.getOverridesList()
                .forEach(override -> data.putOverride(StoredMapper.key(override.getKey()), KeptOverride.of(override)));
        count(name, data, 1);
    }

    /** The records of each service. They are created lazily from a copy that is made now. */
    synchronized List<Stream<Record>> records() {
        return services.entrySet().stream()
                .map(each -> DurableRecords.of(each.getKey(), each.getValue()))
                .toList();
    }

    synchronized void clear() {
        services.forEach((name, data) -> count(name, data, -1));
        services.clear();
        overridden.clear();
    }
}
