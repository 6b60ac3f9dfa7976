// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Assembles the features for operators. Each has a package below this one. */
@NullMarked
package io.roster.server.admin;

import org.jspecify.annotations.NullMarked;
