// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Stores and searches the events of the audit log. */
@NullMarked
package io.roster.server.security.audit;

import org.jspecify.annotations.NullMarked;
