// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Migration from another registry: its API and the kinds of source registries. */
@NullMarked
package io.roster.server.migration;

import org.jspecify.annotations.NullMarked;
