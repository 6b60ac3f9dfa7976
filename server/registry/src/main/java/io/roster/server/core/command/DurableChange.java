// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.Client;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a durable command has changed in one service.
 *
 * @param settings the new settings, or null if they did not change
 * @param registered new and changed persistent instances
 * @param owners finds or creates the client that owns a persistent instance
 * @param deregistered removed persistent instances
 * @param overrides new and changed overrides
 * @param removedOverrides the instances whose overrides were removed
 * @param drains for each instance whose own drains have changed, all that it has now; may be empty
 * @param inTrafficSinceMs the changed times of persistent instances; 0 ends a slow start
 */
public record DurableChange(
        @Nullable ServiceSettings settings,
        List<Instance> registered,
        Function<InstanceKey, Client> owners,
        List<ClaimKey> deregistered,
        Map<InstanceKey, InstanceOverride> overrides,
        Set<InstanceKey> removedOverrides,
        Map<InstanceKey, List<Drain>> drains,
        Map<InstanceKey, Long> inTrafficSinceMs) {}
