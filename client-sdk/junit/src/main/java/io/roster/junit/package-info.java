// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** A real server for the tests of applications. */
@NullMarked
package io.roster.junit;

import org.jspecify.annotations.NullMarked;
