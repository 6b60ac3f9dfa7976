// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.SwapOverride;
import io.roster.server.core.command.WriterQuota;
import io.roster.server.core.model.DurableUsage;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import java.util.List;

/**
 * The quota that all writers share for services, overrides and persistent instances, because these have no owner. It is
 * checked before a command is written, so stored data is never affected. Thread: any; guarded by this object's monitor.
 */
final class DurableQuota implements WriterQuota {

    /** An application must be able to take its instance out of traffic when the quota is full. */
    private static final double TO_DISABLE = 1.5;

    private final DurableStore store;
    private final Registry registry;
    private final PrincipalQuota quota;

    /** What the commands will add that are being written. */
    private DurableUsage reserved = DurableUsage.NONE;

    DurableQuota(DurableStore store, Registry registry, PrincipalQuota quota) {
        this.store = store;
        this.registry = registry;
        this.quota = quota;
    }

    @Override
    public synchronized Runnable reserve(DurableCommand<?> command) {
        DurableUsage more = growth(command);
        DurableUsage pending = reserved.plus(1, more);
        DurableUsage used = store.services().usage().plus(1, pending);
        RegistryStats all = registry.stats();
        Limits limits = registry.limits();
        boolean disables = command instanceof SwapOverride swap
                && Boolean.FALSE.equals(swap.next().values().enabled());
        double share = (double) quota.registrations() / limits.instances() * (disables ? TO_DISABLE : 1);
        if (more.services() > 0) {
            check("max-services", limits.services(), share, used.services(), all.heldServices() + pending.services());
        }
        if (more.instances() > 0) {
            check("max-instances", limits.instances(), share, used.instances(), all.claims() + pending.instances());
        }
        if (more.bytes() > 0) {
            check(
                    "max-registry-bytes",
                    limits.memory().registryBytes(),
                    share,
                    used.bytes(),
                    all.bytes() + pending.bytes());
        }
        reserved = pending;
        return () -> release(more);
    }

    private DurableUsage growth(DurableCommand<?> command) {
        List<InstanceKey> keys = List.of();
        if (command instanceof DurableCommand.DeregisterPersistentInstances) {
            return DurableUsage.NONE;
        } else if (command instanceof DurableCommand.RegisterPersistentInstances register) {
            keys = register.instances().stream().map(Instance::key).toList();
        } else if (command instanceof SwapOverride swap) {
            keys = List.of(swap.key());
        }
        ServiceName service = command.service();
        ServiceData copy = store.services().about(service, keys);
        // A swap expects the override without the drains that may be stored in it.
        keys.forEach(key -> copy.replaceDrains(key, KeptDrains.NONE));
        long instances = copy.instances.size();
        long bytes = copy.bytes();
        var unused = command.applyTo(new ServiceDataEditor(service, copy, registry.limits(), 0));
        long services = copy.isEmpty() || store.services().has(service) ? 0 : 1;
        return new DurableUsage(
                services,
                Math.max(0, copy.instances.size() - instances),
                Math.max(0, copy.bytes() - bytes) + services * MemoryLimits.of(service));
    }

    private void check(String limit, long max, double share, long used, long usedByAll) {
        long most = Math.max(1, (long) (share * max));
        if (used > most) {
            throw RegistryException.exhausted(
                    "the share of " + limit + " for created services, overrides and persistent instances",
                    most,
                    "ask an operator to remove some, or raise --principal-share");
        }
    }

    private synchronized void release(DurableUsage written) {
        reserved = reserved.plus(-1, written);
    }
}
