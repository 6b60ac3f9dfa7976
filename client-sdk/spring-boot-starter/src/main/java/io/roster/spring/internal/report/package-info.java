// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Follows the imports, and tells Roster whether each version was applied, was rejected or may need a restart.
 *
 * <p>{@code ConfigWatcher} runs the refresh, and then asks {@code UnusedValues} for the keys that may have had no
 * effect. {@code StartupUses} collects their causes. One of these is {@code CopiedValues}, which reads the application's
 * bytecode. No such search is complete, so a needless report is the safe error. Nothing here changes what a refresh does
 * to a bean.
 */
@NullMarked
package io.roster.spring.internal.report;

import org.jspecify.annotations.NullMarked;
