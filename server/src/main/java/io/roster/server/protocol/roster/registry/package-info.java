// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The service {@code roster.v1.Registry}: streams, registrations and lists. */
@NullMarked
package io.roster.server.protocol.roster.registry;

import org.jspecify.annotations.NullMarked;
