// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that decides what consumers see of one instance. Immutable.
 *
 * @param instance its newest registration, at the address that the {@link AddressRules} give it. The server of the
 *     client applies them, because only that server knows the connection
 * @param otherKeys its other names: the registered address, and earlier ones that have an override or a drain
 * @param isTimedOut whether heartbeats are missing
 * @param isFailing whether its health check fails
 * @param drains its own and the held ones that match it
 * @param inTrafficSinceMs when it began to take calls, on the wall clock; 0 if it needs no slow start, or none any more
 */
public record InstanceFacts(
        Instance instance,
        List<InstanceKey> otherKeys,
        boolean isTimedOut,
        boolean isFailing,
        String application,
        @Nullable InstanceOverride override,
        List<Drain> drains,
        long inTrafficSinceMs) {
    /** The key that consumers see. */
    public InstanceKey key() {
        return instance.key();
    }

    /** The instance as its client has sent it. */
    public Instance registered() {
        return AddressRules.registered(instance);
    }

    /** Whether a request may mean this instance by a key. */
    public boolean isNamed(InstanceKey name) {
        return key().isSame(name) || otherKeys.stream().anyMatch(name::isSame);
    }

    /** The instance with its health, its override and its drains; it may be disabled. */
    public Instance effective() {
        return effective(
                instance,
                !Health.of(instance.isHealthy(), isTimedOut, isFailing).isHealthy(),
                override,
                drains);
    }

    /** The same for callers that must not allocate the facts. */
    public static Instance effective(
            Instance instance, boolean isDown, @Nullable InstanceOverride override, List<Drain> drains) {
        Instance result = isDown ? instance.withHealthy(false) : instance;
        result = override == null ? result : override.applyTo(result);
        for (int i = 0; i < drains.size(); i++) {
            result = drains.get(i).applyTo(result);
        }
        return SlowStart.unmarked(result);
    }

    public InstanceFacts withDrains(List<Drain> all) {
        return new InstanceFacts(
                instance, otherKeys, isTimedOut, isFailing, application, override, all, inTrafficSinceMs);
    }

    public InstanceFacts withInstance(Instance other) {
        return new InstanceFacts(
                other, otherKeys, isTimedOut, isFailing, application, override, drains, inTrafficSinceMs);
    }
}
