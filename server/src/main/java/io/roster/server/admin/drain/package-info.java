// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Takes instances out of traffic, and waits until consumers know it. */
@NullMarked
package io.roster.server.admin.drain;

import org.jspecify.annotations.NullMarked;
