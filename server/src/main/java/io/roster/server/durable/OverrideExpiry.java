// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the overrides of one shard some time after their instances were removed: another program may get the address later. Each server
 * counts the time from its start on. The first one for which it is over writes the end to the log. Confined to the shard's loop.
 */
final class OverrideExpiry {

    private static final Logger log = LoggerFactory.getLogger(OverrideExpiry.class);

    private static final long LASTING_MS = TimeUnit.DAYS.toMillis(30);

    /** Overrides looked at in one slice. */
    private static final int SLICE = 2_000;

    /** Ends written in one pass: the changes of clients need room in the log, too. */
    private static final int MAX_ENDS = 1_000;

    private final Registry registry;
    private final RegistryShard shard;
    private final DurableStore store;
    private final DurableCommands commands;

    /** How long each override has been without its instance. One that is set again begins anew. */
    private Map<RemoveOverride, Long> unusedMs = Map.of();

    private int endsLeft;

    OverrideExpiry(Registry registry, RegistryShard shard, DurableStore store, DurableCommands commands) {
        this.registry = registry;
        this.shard = shard;
        this.store = store;
        this.commands = commands;
    }

    /** Lets time pass. */
    void pass(long elapsedMs) {
        Map<RemoveOverride, Long> next = new HashMap<>();
        endsLeft = MAX_ENDS;
        shard.loop()
                .inSlices(
                        store.services().overridden().iterator(),
                        SLICE,
                        service -> registry.shardOf(service).equals(shard) ? pass(service, elapsedMs, next) : 1,
                        () -> unusedMs = next);
    }

    private int pass(ServiceName service, long elapsedMs, Map<RemoveOverride, Long> next) {
        Map<InstanceKey, KeptOverride> overrides = store.services().overrides(service);
        overrides.forEach((key, override) -> {
            if (shard.checked(service, key) == null) {
                RemoveOverride end = new RemoveOverride(service, key, override.revision());
                long ms = unusedMs.getOrDefault(end, 0L) + elapsedMs;
                next.put(end, ms);
                if (ms
                                >= (override.isLasting()
                                        ? LASTING_MS
                                        : registry.limits().overrides().expiryMs())
                        && endsLeft-- > 0) {
                    commands.submit(end, List.of(key), outcome -> {
                        if (outcome.isApplied()) {
                            log.info("the override of {} in {} ends: not registered for {} ms", key, service, ms);
                        }
                    });
                }
            }
        });
        return 1 + overrides.size();
    }
}
