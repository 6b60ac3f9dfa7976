// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Eureka's REST API. {@code EurekaProtocol} has the routes. {@code LeaseCalls} and {@code EditCalls} turn requests into
 * ordinary registrations with heartbeats. {@code LookupCalls} reads from a {@code Catalog}, which holds the {@code Listing}
 * of each service and the encoded responses.
 */
@NullMarked
package io.roster.server.protocol.eureka;

import org.jspecify.annotations.NullMarked;
