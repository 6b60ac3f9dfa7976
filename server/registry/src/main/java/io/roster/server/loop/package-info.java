// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The event loop: one thread, one mailbox, one clock.
 *
 * <p>The wall clock only labels. Durations use the loops' monotonic clock. {@code ServerClock} has what must outlast a
 * process, and {@code ClockStore} saves it:
 *
 * <ul>
 *   <li>{@code RisingClock} orders {@code lastRefTime}, the stamps of registrations and the sessions of rollouts. It
 *       begins at the time of day, or the members' median, never falls, and follows no jump: clients never forget a
 *       time that was ahead. Members share it, and a migration raises it to the time of the source's lists.
 *   <li>{@code IssuerClock} continues an issuer's time on the monotonic clock. Revocations of its JWTs use that time.
 *   <li>{@code ObservedTime} records what the wall clock showed while time really passed. The member that submits a
 *       configuration command raises the command's maximum age, so that only versions that are really old expire. Older
 *       members apply such a command in the same way.
 * </ul>
 *
 * <p>A migration puts the timestamps of its plan on the monotonic clock when they arrive ({@code PlanTimes}).
 * {@code WallClockUsesTest} fails for a new reader of the wall clock until it is classified.
 */
@NullMarked
package io.roster.server.loop;

import org.jspecify.annotations.NullMarked;
