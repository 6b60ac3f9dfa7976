// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Eureka's REST API. {@code EurekaProtocol} has the routes. {@code LeaseCalls} and {@code EditCalls} turn requests into
 * ordinary registrations with heartbeats. {@code LookupCalls} reads from a {@code Catalog}, which {@code Catalogs} builds
 * from the {@code Listing} of each changed service. {@code ListEncoder} encodes only the changed parts of a response.
 */
@NullMarked
package io.roster.server.protocol.eureka;

import org.jspecify.annotations.NullMarked;
