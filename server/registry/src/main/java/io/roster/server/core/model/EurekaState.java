// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The status of a Eureka instance, and how Eureka's requests change it. Immutable.
 *
 * @param status with the effect of the override, but without that of Roster's drains and health checks
 * @param reported the status in its latest registration
 * @param changedAtMs Eureka's {@code lastDirtyTimestamp}: when the client last changed the instance, by its own clock
 * @param needsRegistration whether the next heartbeat makes the client register again
 */
public record EurekaState(
        EurekaStatus status,
        EurekaStatus reported,
        @Nullable EurekaStatus override,
        long changedAtMs,
        boolean needsRegistration) {

    /** The state of a new registration. */
    public static EurekaState of(EurekaStatus reported, @Nullable EurekaStatus override, long changedAtMs) {
        return new EurekaState(reported.overriddenBy(override), reported, override, changedAtMs, false);
    }

    /** This registration in place of an earlier one, whose override stays. */
    public EurekaState replacing(EurekaState former) {
        return former.override == null ? this : of(reported, former.override, changedAtMs);
    }

    /** As in Eureka, an override that equals the present status is not stored. */
    public EurekaState withOverride(EurekaStatus wanted, long atMs) {
        return wanted == status && !needsRegistration
                ? this
                : new EurekaState(wanted, reported, wanted, Math.max(changedAtMs, atMs), false);
    }

    /**
     * As in Eureka, nothing changes if there is no override.
     *
     * @param next null for the status that the client has reported
     */
    public EurekaState withoutOverride(@Nullable EurekaStatus next, long atMs) {
        return override == null
                ? this
                : new EurekaState(
                        Objects.requireNonNullElse(next, reported),
                        reported,
                        null,
                        Math.max(changedAtMs, atMs),
                        next == null);
    }
}
