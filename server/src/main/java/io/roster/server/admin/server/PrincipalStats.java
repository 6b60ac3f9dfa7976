// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.server.client.PrincipalUsage;

/**
 * What one principal uses.
 *
 * @param heldBytes the memory of its configurations without their contents, and of what its clients listen to
 */
public record PrincipalStats(PrincipalUsage usage, long heldBytes) {}
