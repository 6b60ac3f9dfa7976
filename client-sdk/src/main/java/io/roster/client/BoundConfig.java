// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.function.Supplier;

/**
 * The parsed value of a configuration, which follows its changes until it is closed. {@link Configs#bind(ConfigName,
 * java.util.function.Function)} returns it. Thread-safe.
 *
 * @param <T> the type of the value
 */
public interface BoundConfig<T> extends Supplier<T>, Subscription {
    /**
     * Returns the last accepted value, never null. It reads from memory without a lock, also after {@link #close}. If
     * several values must belong to the same version, call it once and keep the result.
     */
    @Override
    T get();
}
