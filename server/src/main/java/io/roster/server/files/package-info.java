// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Files and directories that only their owner can use. */
@NullMarked
package io.roster.server.files;

import org.jspecify.annotations.NullMarked;
