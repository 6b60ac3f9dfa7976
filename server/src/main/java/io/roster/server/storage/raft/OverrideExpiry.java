// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the overrides and drains of one shard some time after their instances were removed: another application may get
 * the address later. Each server counts the time from its start on. The first server on which it expires writes the
 * removal to the Raft log. Confined to the shard's loop.
 */
final class OverrideExpiry {

    private static final Logger log = LoggerFactory.getLogger(OverrideExpiry.class);

    private static final long LASTING_MS = TimeUnit.DAYS.toMillis(30);

    /** Overrides looked at in one slice. */
    private static final int SLICE = 2_000;

    /** The most removals that one pass writes, so that the Raft log has room for the changes of clients. */
    private static final int MAX_ENDS = 1_000;

    private final Registry registry;
    private final RegistryShard shard;
    private final DurableStore store;

    /**
     * How long the instance of each override or drain has been absent, keyed by the command that removes the override
     * or drain. A renewal changes that key, so the time starts again.
     */
    private Map<Object, Long> unusedMs = Map.of();

    private int endsLeft;

    OverrideExpiry(Registry registry, RegistryShard shard, DurableStore store) {
        this.registry = registry;
        this.shard = shard;
        this.store = store;
    }

    /** Adds the elapsed time to the overrides and drains without an instance, and removes the expired ones. */
    void pass(long elapsedMs) {
        Map<Object, Long> next = new HashMap<>();
        endsLeft = MAX_ENDS;
        shard.loop()
                .inSlices(
                        store.services().overridden().iterator(),
                        SLICE,
                        service -> registry.shardOf(service).equals(shard) ? pass(service, elapsedMs, next) : 1,
                        () -> unusedMs = next);
    }

    private int pass(ServiceName service, long elapsedMs, Map<Object, Long> next) {
        ServiceData data = store.services().overrides(service);
        long expiryMs = registry.limits().overrides().expiryMs();
        BiPredicate<Object, Long> isDue = (end, limitMs) -> {
            long ms = unusedMs.getOrDefault(end, 0L) + elapsedMs;
            next.put(end, ms);
            return ms >= limitMs && endsLeft-- > 0;
        };
        data.overrides.forEach((key, override) -> {
            RemoveOverride end = new RemoveOverride(service, key, override.revision());
            long limitMs = override.isLasting() ? LASTING_MS : expiryMs;
            if (isGone(service, key) && isDue.test(end, limitMs)) {
                Futures.acknowledge(store.submit(end, 0), logged("override", service, key, limitMs));
            }
        });
        data.drains.forEach((key, drains) -> {
            if (isGone(service, key) && !drains.all().stream().allMatch(Drain::isHeld)) {
                DrainCommand end =
                        DrainCommand.about(DrainCommand.Action.EXPIRE, service, List.of(key), drains.revision());
                if (isDue.test(end, expiryMs)) {
                    Futures.acknowledge(store.submit(end), logged("drain", service, key, expiryMs));
                }
            }
        });
        return 1 + data.overrides.size() + data.drains.size();
    }

    private boolean isGone(ServiceName service, InstanceKey key) {
        return !shard.isRegistered(service, key);
    }

    private static Ack<@Nullable Void> logged(String what, ServiceName service, InstanceKey key, long ms) {
        return outcome -> {
            if (outcome.isApplied()) {
                log.info(
                        "the {} of {} in {} has expired: the instance was not registered for {} ms",
                        what,
                        key,
                        service,
                        ms);
            }
        };
    }
}
