// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Copies of the registrations of the other members. Knows no network, so tests run whole clusters in one thread.
 *
 * <p>Each server owns its clients' registrations and streams them to all others. A {@code Feed} observes one shard,
 * with a {@code Follower} per peer that tracks changed instances and sends their current state when the peer reads.
 * There, a {@code Link} receives them and a {@code Mirror} applies them on behalf of a {@code RemoteClient}. Timestamps
 * decide which registration of an address is newest. On failover they are raised only slightly, so they never overtake
 * another client's newer one.
 *
 * <p>{@code Membership} decides which servers are lost. {@code Links} and {@code Feeds} hold the streams.
 */
@NullMarked
package io.roster.server.cluster.replication;

import org.jspecify.annotations.NullMarked;
