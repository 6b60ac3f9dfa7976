// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Sealing values, and the file and rotation of their keys. */
@NullMarked
package io.roster.server.admin.secrets;

import org.jspecify.annotations.NullMarked;
