// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ContentDigest;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.StoredMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes durable data as records: those of the snapshots and backups that {@link DurableState} reads. */
final class DurableRecords {

    /** The estimated size of the instances in one record: each record must fit into one command. */
    private static final long BYTES_PER_RECORD = CommandLog.MAX_CHANGE_BYTES / 4;

    /** An instance may have several drains with a long reason each. */
    private static final int DRAINED_PER_RECORD = 100;

    private DurableRecords() {}

    /**
     * The quotas, and the configurations, each after those of its contents that come for the first time. The contents may be larger than
     * the heap, so each is read when its turn comes. The iterator of a stream with {@code flatMap} would read ahead.
     */
    static Iterator<Record> of(ConfigState configs) {
        Set<ContentDigest> written = new HashSet<>();
        List<Record> quotas = configs.quotas().stream()
                .map(quota -> Record.newBuilder()
                        .setConfigQuota(ConfigMapper.stored(quota))
                        .build())
                .toList();
        Iterable<Record> entries = FluentIterable.from(List.copyOf(configs.all()))
                .transformAndConcat(entry -> FluentIterable.from(entry.history())
                        .filter(version -> !version.isRemoval() && written.add(version.digest()))
                        .transform(version -> content(configs, version.digest()))
                        .append(Record.newBuilder()
                                .setConfig(ConfigMapper.stored(entry))
                                .build()));
        List<Record> revision = configs.revision() == 0
                ? List.of()
                : List.of(Record.newBuilder()
                        .setConfigRevision(configs.revision())
                        .build());
        return FluentIterable.concat(quotas, entries, revision).iterator();
    }

    private static Record content(ConfigState configs, ContentDigest digest) {
        try {
            return Record.newBuilder()
                    .setContentSha256(UnsafeByteOperations.unsafeWrap(digest.sha256()))
                    .setContent(
                            UnsafeByteOperations.unsafeWrap(configs.contents().read(digest)))
                    .build();
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "the content of a configuration cannot be saved: " + failure.getMessage(), failure);
        }
    }

    static Record of(Namespace namespace) {
        return Record.newBuilder()
                .setNamespace(StoredMapper.namespace(namespace))
                .build();
    }

    static Stream<Record> of(ServiceName name, ServiceData data) {
        StoredService.Builder first = StoredMapper.service(name);
        if (!data.settings.isDefault()) {
            first.setSettings(StoredMapper.settings(data.settings));
        }
        Map<InstanceKey, KeptOverride> overrides = Map.copyOf(data.overrides);
        Map<InstanceKey, Instance> instances = Map.copyOf(data.instances);
        Map<InstanceKey, Long> times = Map.copyOf(data.inTrafficSinceMs);
        List<List<InstanceKey>> parts = parts(data);
        return IntStream.range(0, parts.size()).mapToObj(part -> {
            StoredService.Builder stored = part == 0 ? first : StoredMapper.service(name);
            for (InstanceKey key : parts.get(part)) {
                Optional.ofNullable(instances.get(key))
                        .ifPresent(instance -> stored.addClaims(StoredMapper.claim(instance, 0, 0)));
                Long sinceMs = times.get(key);
                if (sinceMs != null) {
                    stored.addTrafficBuilder().setKey(StoredMapper.key(key)).setInTrafficSinceMs(sinceMs);
                }
                KeptOverride override = overrides.get(key);
                if (override != null) {
                    stored.addOverrides(override.stored(key));
                }
            }
            return Record.newBuilder().setService(stored).build();
        });
    }

    static Stream<Record> drainsOf(ServiceName name, ServiceData data) {
        return Streams.stream(Iterables.partition(Map.copyOf(data.drains).entrySet(), DRAINED_PER_RECORD))
                .map(part -> {
                    StoredService.Builder stored = StoredMapper.service(name);
                    part.forEach(each -> stored.addDrains(each.getValue().stored(each.getKey())));
                    return Record.newBuilder().setService(stored).build();
                });
    }

    /** Divides the instances and overrides into at least one part; each fits into one record. */
    private static List<List<InstanceKey>> parts(ServiceData data) {
        List<List<InstanceKey>> parts = new ArrayList<>();
        List<InstanceKey> part = new ArrayList<>();
        long bytes = 0;
        for (InstanceKey key : Sets.union(data.instances.keySet(), data.overrides.keySet())) {
            Instance instance = data.instances.get(key);
            KeptOverride override = data.overrides.get(key);
            long size = (instance == null ? 0 : MemoryLimits.of(instance))
                    + (override == null ? 0 : MemoryLimits.of(override.values()));
            if (bytes + size > BYTES_PER_RECORD && !part.isEmpty()) {
                parts.add(part);
                part = new ArrayList<>();
                bytes = 0;
            }
            bytes += size;
            part.add(key);
        }
        parts.add(part);
        return parts;
    }
}
