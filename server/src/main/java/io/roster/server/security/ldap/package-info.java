// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Checks passwords against an LDAP directory, with JNDI over TLS. */
@NullMarked
package io.roster.server.security.ldap;

import org.jspecify.annotations.NullMarked;
