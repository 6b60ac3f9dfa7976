// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.outcome;

import org.jspecify.annotations.Nullable;

/**
 * The result of a command: applied or refused. Immutable.
 *
 * @param revision the service's revision in which the effect is visible; 0 if the command was refused
 * @param value what the command returned; null if it was refused or returns nothing
 * @param refusal why nothing was changed, or null if the command was applied
 */
public record Outcome<T extends @Nullable Object>(
        long revision, @Nullable T value, @Nullable RegistryException refusal) {

    /** A command that was applied. */
    public static <T extends @Nullable Object> Outcome<T> applied(long revision, @Nullable T value) {
        return new Outcome<>(revision, value, null);
    }

    /** A command that changed nothing. */
    public static <T extends @Nullable Object> Outcome<T> refused(RegistryException refusal) {
        return new Outcome<>(0, null, refusal);
    }

    /** Whether the command was applied. */
    public boolean isApplied() {
        return refusal == null;
    }

    /** For the audit log: {@code OK}, or the reason of the refusal. */
    public String text() {
        return refusal == null ? "OK" : refusal.text();
    }

    /** Whether the command was refused for this reason. */
    public boolean isRefusedWith(RegistryException.Code code) {
        return refusal != null && refusal.code() == code;
    }

    /**
     * What the command returned.
     *
     * @throws RegistryException if the command was refused
     */
    public T result() {
        if (refusal != null) {
            throw refusal;
        }
        return returned();
    }

    @SuppressWarnings("NullAway") // The value of an applied command is null only if T allows it.
    private T returned() {
        return value;
    }
}
