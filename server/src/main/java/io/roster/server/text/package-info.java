// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Which texts from clients are accepted, and how they are shown. */
@NullMarked
package io.roster.server.text;

import org.jspecify.annotations.NullMarked;
