// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Pushes changed lists to subscribers. A slow consumer does not delay the others.
 *
 * <p>{@code Propagation} determines which subscribers have a revision. A {@code PropagationCheck} on each thread
 * consults their {@code Receipts}: Nacos clients acknowledge every list, SDK clients only on request.
 * {@code ReturningSubscribers} knows how long subscribers may be away; for Nacos 1.x clients it asks
 * {@code AwaitedPolls}, which waits only for the {@code PolledServices}.
 * Consumers without a subscription confirm nothing, so {@code CachedLists} knows until when they may use an old list.
 * {@code SubscriberReports} asks the other members, and only names those that count as lost. {@code Deregistrations}
 * delays responses with this check, batched by {@code ConfirmationRounds}, and {@code Deliveries} records the times for
 * {@code roster why}. Drains are in {@code admin.drain}.
 */
@NullMarked
package io.roster.server.push;

import org.jspecify.annotations.NullMarked;
