// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.List;

/**
 * The ephemeral registrations that this server's clients have in one service at one moment, to be saved. Other threads may read
 * only the immutable values of the claims.
 *
 * @param claims the oldest claim of each instance first
 */
public record ServiceRecord(ServiceName name, List<Registration> claims) {}
