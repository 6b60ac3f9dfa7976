// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Saves the registry to disk and restores it at the next start. */
@NullMarked
package io.roster.server.storage.warmstart;

import org.jspecify.annotations.NullMarked;
