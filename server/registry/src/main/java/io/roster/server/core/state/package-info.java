// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The registered instances: the effect of commands on them, and the publication of changes.
 *
 * <p>The server of an instance's client decides its listed address ({@code AddressCorrection}), because only it knows
 * the connection, and when it entered traffic ({@code SlowStarts}). Both are replicated. For persistent instances, the
 * time in the Raft log decides. {@code TrafficModelTest} compares all users of the function with a naive oracle.
 *
 * <p>{@code Drain} and {@code TrafficPolicy} are durable. A {@code DrainCommand} names the revision of the drains that
 * it was checked against, so the second of two concurrent drains is checked again. The APIs also show drains in overrides
 * and rules in metadata; {@code MetadataView} translates.
 *
 * <p>{@code Host} compares addresses as values. An {@code InstanceKey} keeps the registered spelling, and the Raft log
 * compares strings, because a stored entry never changes its effect. {@code InstanceNames} and {@code Selection}
 * therefore give a command the stored or registered spelling before it is logged, and {@code Controls} looks up all
 * {@code Spellings} of a key. {@code Health} decides whether an instance is healthy, and why not.
 */
@NullMarked
package io.roster.server.core.state;

import org.jspecify.annotations.NullMarked;
