// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Explains what consumers get, now and in the past. */
@NullMarked
package io.roster.server.admin.diagnosis;

import org.jspecify.annotations.NullMarked;
