// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

/** What durable data uses of the registry's limits for services, instances and estimated memory. */
record DurableUsage(long services, long instances, long bytes) {

    static final DurableUsage NONE = new DurableUsage(0, 0, 0);

    /** The sum or, with the sign -1, the difference. */
    DurableUsage plus(int sign, DurableUsage other) {
        return new DurableUsage(
                services + sign * other.services, instances + sign * other.instances, bytes + sign * other.bytes);
    }
}
