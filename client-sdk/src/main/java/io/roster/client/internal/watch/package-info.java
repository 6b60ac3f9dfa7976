// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The listeners of the names of services, and of the connection's status. */
@NullMarked
package io.roster.client.internal.watch;

import org.jspecify.annotations.NullMarked;
