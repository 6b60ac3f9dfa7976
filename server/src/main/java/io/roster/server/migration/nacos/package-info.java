// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Nacos 1.4 to 3.x as the source of a move: Roster is its client here.
 *
 * <p>Besides its subscriptions, a member puts this load on Nacos. Each replica takes one request per change and one
 * heartbeat per minute; one with an override is registered again about twice a minute. A service's disabled instances
 * are read once a minute and when an instance leaves its list; while there are any, at each change and at least every
 * 15 s. A server's state is read each second, to notice a switched address. In a cluster, each server is probed every
 * 5 s, and a service's list is read from each server at each change and every 5 s, or less often if a member has more
 * than 50 services.
 */
@NullMarked
package io.roster.server.migration.nacos;

import org.jspecify.annotations.NullMarked;
