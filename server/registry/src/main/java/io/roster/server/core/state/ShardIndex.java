// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One shard's part of the {@link RegistryIndex}. It forgets what is too large or no longer used. Confined to the shard's loop. */
final class ShardIndex {
    /** Longer than the pause of any console page. */
    private static final long UNUSED_MS = 30_000;

    /** Each change is noted once for each filter. */
    private static final int MAX_FILTERS = 16;

    private final RegistryIndex index;
    private final RegistryShard shard;

    /** The least recently used first. */
    private final Map<Object, Candidates> filters = new LinkedHashMap<>(MAX_FILTERS, 1, true);

    private @Nullable HostIndex hosts;
    private boolean areHostsUsed;

    /** The services that passed a filter or have changed since. */
    private static final class Candidates {
        private final NameSet names = new NameSet();
        private boolean isComplete;
        private boolean isFull;
        private boolean isUsed;
    }

    ShardIndex(RegistryIndex index, RegistryShard shard) {
        this.index = index;
        this.shard = shard;
        shard.loop().every(UNUSED_MS, this::forgetUnused);
    }

    void onChanged(ServiceName name) {
        if (!filters.isEmpty()) {
            filters.values().removeIf(each -> !each.names.add(name));
        }
        if (hosts != null && !hosts.onChanged(name)) {
            hosts = null;
        }
    }

    HostIndex hosts() {
        areHostsUsed = true;
        if (hosts == null) {
            hosts = new HostIndex(index, shard);
        }
        return hosts;
    }

    /** See {@link RegistryIndex#matching}. */
    void matching(Object key, Predicate<ScannedService> filter, Consumer<ScannedService> visitor, Runnable done) {
        Candidates candidates = filters.computeIfAbsent(key, first -> new Candidates());
        candidates.isUsed = true;
        if (filters.size() > MAX_FILTERS) {
            filters.remove(filters.keySet().iterator().next());
        }
        Iterator<ServiceName> names = candidates.isComplete
                ? candidates.names.copy().iterator()
                : shard.services().heldNames().iterator();
        index.inSlices(
                shard,
                names,
                name -> {
                    candidates.names.remove(name);
                    ServiceState state = shard.find(name);
                    if (state == null) {
                        return 1;
                    }
                    ScannedService service = new ScannedService(shard, state, null);
                    if (filter.test(service)) {
                        if (!candidates.isFull && !candidates.names.add(name)) {
                            candidates.isFull = true;
                            filters.remove(key, candidates);
                        }
                        visitor.accept(service);
                    }
                    return 1 + state.claimCount();
                },
                () -> {
                    candidates.isComplete = true;
                    done.run();
                });
    }

    private void forgetUnused() {
        filters.values().removeIf(each -> !each.isUsed);
        filters.values().forEach(each -> each.isUsed = false);
        if (!areHostsUsed) {
            hosts = null;
        }
        areHostsUsed = false;
    }
}
