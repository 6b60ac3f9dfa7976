// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The budget of memory and time under which the server parses and expands what callers send. */
@NullMarked
package io.roster.server.work;

import org.jspecify.annotations.NullMarked;
