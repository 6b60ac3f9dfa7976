// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

/**
 * What a cluster can do only when all of its members can. The cluster version is the lowest format version of the
 * members; see {@link DurableStore#supports}. A feature leaves this list when the oldest supported member has it.
 */
public enum ClusterFeature {
    LOGIN_REVOCATION(4, "revoking logins"),
    MEMBERS_IN_LOG(4, "keeping the members in the Raft log"),
    ROLLOUT_RULES(4, "the current rollout rules, config apply --rollout");

    private final int version;
    private final String description;

    /** @param version the option {@code since} of its stored fields */
    ClusterFeature(int version, String description) {
        this.version = version;
        this.description = description;
    }

    public boolean isIn(int clusterVersion) {
        return clusterVersion >= version;
    }

    /** For operators. */
    public String description() {
        return description;
    }
}
