// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Mirrors another registry in both directions, compares both, and takes over its clients. The protocols have the sources. */
@NullMarked
package io.roster.server.migration.mirror;

import org.jspecify.annotations.NullMarked;
