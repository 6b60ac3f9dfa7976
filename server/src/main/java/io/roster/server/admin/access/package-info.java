// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Users, roles, tokens and the audit log. */
@NullMarked
package io.roster.server.admin.access;

import org.jspecify.annotations.NullMarked;
