// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

/**
 * The Java client of Roster. It registers an application's instances, discovers services and follows configurations,
 * across broken connections and server restarts. Start with {@link io.roster.client.RosterClient}. The packages below
 * {@code internal} are not part of the API.
 */
@NullMarked
package io.roster.client;

import org.jspecify.annotations.NullMarked;
