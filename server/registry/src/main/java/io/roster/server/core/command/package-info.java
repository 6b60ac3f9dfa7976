// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The commands that change the registry. Each one is a value. */
@NullMarked
package io.roster.server.core.command;

import org.jspecify.annotations.NullMarked;
