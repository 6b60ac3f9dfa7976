// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/** What durable data uses of the registry's limits for services, instances and estimated memory. */
public record DurableUsage(long services, long instances, long bytes) {

    public static final DurableUsage NONE = new DurableUsage(0, 0, 0);

    /** The sum or, with the sign -1, the difference. */
    public DurableUsage plus(int sign, DurableUsage other) {
        return new DurableUsage(
                services + sign * other.services, instances + sign * other.instances, bytes + sign * other.bytes);
    }
}
