// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The client side of OpenID Connect: discovery, keys, token checks and login flows. It knows no grants. */
@NullMarked
package io.roster.server.security.oidc;

import org.jspecify.annotations.NullMarked;
