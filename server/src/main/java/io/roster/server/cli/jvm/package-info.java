// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** What the program asks of the JVM: a quick start, little memory, and an end when memory runs out. */
@NullMarked
package io.roster.server.cli.jvm;

import org.jspecify.annotations.NullMarked;
