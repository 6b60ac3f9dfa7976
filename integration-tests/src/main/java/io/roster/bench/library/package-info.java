// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Measures real client libraries, each in a JVM of its own. */
@NullMarked
package io.roster.bench.library;

import org.jspecify.annotations.NullMarked;
