// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Publishes a configuration in steps, and rolls it back if the clients that have it fail. */
@NullMarked
package io.roster.server.admin.rollout;

import org.jspecify.annotations.NullMarked;
