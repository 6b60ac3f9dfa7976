// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * The limits of operator overrides.
 *
 * @param count how many overrides each shard holds
 * @param expiryMs how long an override stays after its instance was removed, so that it survives a restart of the
 *     instance but not its address
 */
public record OverrideLimits(int count, long expiryMs) {

    /** Nacos keeps the metadata of a removed instance for the same time. */
    public static final OverrideLimits DEFAULT = new OverrideLimits(10_000, 60_000);
}
