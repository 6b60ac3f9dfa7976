// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Says what is wrong now, and what has happened lately. */
@NullMarked
package io.roster.server.admin.overview;

import org.jspecify.annotations.NullMarked;
