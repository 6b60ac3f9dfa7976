// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Reads, publishes, imports and exports configurations. */
@NullMarked
package io.roster.server.admin.configs;

import org.jspecify.annotations.NullMarked;
