// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Lists the connected clients. */
@NullMarked
package io.roster.server.admin.clients;

import org.jspecify.annotations.NullMarked;
