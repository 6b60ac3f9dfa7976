// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The state, health and members of the server. */
@NullMarked
package io.roster.server.admin.server;

import org.jspecify.annotations.NullMarked;
