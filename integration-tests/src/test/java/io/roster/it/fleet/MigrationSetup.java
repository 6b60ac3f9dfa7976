// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

/**
 * The registries of a migration. After the restart of one server, a Nacos cluster keeps its gRPC registrations for three
 * minutes beside the new ones. Their end makes the overrides of live instances expire, even if Roster only reads. So a
 * Nacos cluster is tested either with restarts or with that expiry.
 */
enum MigrationSetup {
    STANDALONE,
    CLUSTER,
    CLUSTER_WITH_EXPIRY;

    /** The number of servers of each registry. */
    int size() {
        return this == STANDALONE ? 1 : 3;
    }

    boolean restartsNacos() {
        return this != CLUSTER_WITH_EXPIRY;
    }

    boolean expiresOverrides() {
        return this != CLUSTER;
    }
}
