// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** What the start of a drain would add to one namespace. Used by one thread. */
final class DrainGrowth {

    private final List<BooleanSupplier> entries = new ArrayList<>();
    private DurableUsage usage = DurableUsage.NONE;

    /** The growth of each namespace that a command changes. */
    static Map<String, DrainGrowth> of(DrainCommand command, DurableStore store) {
        Map<String, DrainGrowth> all = new HashMap<>();
        if (command.instances().isEmpty()) {
            all.computeIfAbsent(command.drain().scope().namespace(), first -> new DrainGrowth())
                    .addHeld(command, store);
        }
        command.instances().forEach((service, keys) -> {
            DrainGrowth growth = all.computeIfAbsent(service.namespace(), first -> new DrainGrowth());
            ServiceData present = store.services().about(service, keys);
            keys.forEach(key -> growth.addInstance(command, store, service, key, present.drainsOf(key)));
        });
        return all;
    }

    DurableUsage usage() {
        return usage;
    }

    /** One for each held drain or instance that grows. It says whether that is stored. */
    List<BooleanSupplier> entries() {
        return entries;
    }

    private void addHeld(DrainCommand command, DurableStore store) {
        Drain drain = command.drain();
        List<Drain> before = store.services().held();
        List<Drain> after = command.applyToHeld(before);
        add(
                new DurableUsage(0, 0, 0, 0, 0, after.size() - before.size(), moreBytes(before, after)),
                () -> store.services().held().stream()
                        .anyMatch(each -> each.selector().equals(drain.selector())
                                && each.scope().equals(drain.scope())));
    }

    private void addInstance(
            DrainCommand command, DurableStore store, ServiceName service, InstanceKey key, List<Drain> before) {
        add(
                new DurableUsage(0, 0, 0, 0, before.isEmpty() ? 1 : 0, 0, moreBytes(before, command.applyTo(before))),
                () -> !store.services().about(service, List.of(key)).drains.isEmpty());
    }

    private void add(DurableUsage more, BooleanSupplier isStored) {
        if (!more.equals(DurableUsage.NONE)) {
            usage = usage.plus(more);
            entries.add(isStored);
        }
    }

    private static long moreBytes(List<Drain> before, List<Drain> after) {
        return Math.max(0, DurableUsage.bytesOf(after) - DurableUsage.bytesOf(before));
    }
}
