// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** How a request ends: its result or its refusal. Every other package may use this one. */
@NullMarked
package io.roster.server.outcome;

import org.jspecify.annotations.NullMarked;
