// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The format of the files in the data directory, and the mapping between its messages and the server's own types.
 *
 * <p>snapshot.proto and durable.proto declare every stored field. A new field needs the option {@code since} with the
 * format version after that of the last release. {@link io.roster.server.storage.format.FormatVersions} reads the option.
 */
@NullMarked
package io.roster.server.storage.format;

import org.jspecify.annotations.NullMarked;
