// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The budget of memory and time under which the server parses and expands what callers send.
 *
 * <p>A limit on bytes does not bound a parser, so contents and archives are parsed, decrypted and searched within a
 * {@code Work}. The JVM counts what the thread allocates and how long it computes, and the parser's reader ends the
 * work when it exceeds the {@code WorkBudget}. A streaming parser takes a step for each part, after which that memory
 * no longer counts. Large works take turns. {@code ArchitectureTest} lists the classes that may call a parser, each
 * with what bounds it.
 *
 * <p>A {@code TokenBucket} limits how often something happens instead.
 */
@NullMarked
package io.roster.server.budget;

import org.jspecify.annotations.NullMarked;
