// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The formats of imports and exports: zip files and database dumps. */
@NullMarked
package io.roster.server.config.archive;

import org.jspecify.annotations.NullMarked;
