// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The state of the link between two sites, at the site that has not started their pairing. */
@NullMarked
package io.roster.server.migration.standby;

import org.jspecify.annotations.NullMarked;
