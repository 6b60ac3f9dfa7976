// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The formats of imports and exports: zip files and database dumps.
 *
 * <p>{@code SqlDialect} decides a dump's dialect, mostly by the first token that only one database has, and the dump is
 * then parsed once. {@code FileFilter} decides which files are configurations, in directories and zip files alike.
 * {@code CheckoutGaps} reads Git's index, because an empty directory proves nothing: its last file may just have been
 * deleted.
 */
@NullMarked
package io.roster.server.config.archive;

import org.jspecify.annotations.NullMarked;
