// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Gives Spring Cloud's discovery clients and load balancers the lists that Roster pushes. {@code ServiceLists} holds the
 * subscriptions, and {@code LoadBalancerDefaults} connects one service to Spring Cloud LoadBalancer.
 */
@NullMarked
package io.roster.spring.internal.discovery;

import org.jspecify.annotations.NullMarked;
