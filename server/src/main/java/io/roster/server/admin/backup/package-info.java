// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Sends backups over the network. */
@NullMarked
package io.roster.server.admin.backup;

import org.jspecify.annotations.NullMarked;
