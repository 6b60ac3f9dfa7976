// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Copies of the registrations of the other members. Knows no network, so tests run whole clusters in one thread. */
@NullMarked
package io.roster.server.cluster.copy;

import org.jspecify.annotations.NullMarked;
