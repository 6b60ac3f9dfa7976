// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The calls between members over gRPC: the port, and what they ask each other.
 *
 * <p>The log holds the members ({@code AgreedMembers}), in snapshots but not in backups, so {@code recover} and
 * {@code restore} drop them. Servers exchange reports each second ({@code MemberAgreement}), because one that was down
 * needs the members to find the leader. Commands, lists and Ratis's configuration all pass {@code Voters.hasQuorum}.
 * Ratis stages a new voter until it has caught up; it is no listener first, because of the defects that
 * {@code Promotion} names.
 *
 * <p>A member knows whether it is current from {@code ReadIndex}. One round of questions to a quorum serves all callers
 * that wait, and one runs each second. Operators' calls wait for it unless {@code CallConsistency} says otherwise;
 * Nacos's routes opt in with {@code RouteGroup.withCurrentData}. A plain publication does not wait, because the log
 * decides all about it.
 *
 * <p>Reads of configurations wait for a round too, but only briefly, and are marked as stale without one. A write that
 * waits for the members cannot replace this: it must skip a slow member, which does not know that it was skipped.
 */
@NullMarked
package io.roster.server.cluster.rpc;

import org.jspecify.annotations.NullMarked;
