// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A JUnit extension that runs a real Roster server in an application's tests; see
 * {@link io.roster.junit.RosterExtension}.
 */
@NullMarked
package io.roster.junit;

import org.jspecify.annotations.NullMarked;
