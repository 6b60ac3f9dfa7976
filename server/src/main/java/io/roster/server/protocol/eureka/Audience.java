// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.security.principal.Principal;

/**
 * What a list depends on in its client. Equal audiences share their encoded responses.
 *
 * @param principal has only the grants of the client
 * @param zone empty if the client has none, or no service has zone-aware routing
 */
record Audience(Principal principal, String zone) {}
