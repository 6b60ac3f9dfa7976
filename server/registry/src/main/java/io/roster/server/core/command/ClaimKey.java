// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.InstanceKey;

/**
 * Identifies a registration within its service.
 *
 * @param clientId the client that registered the instance
 * @param key the instance
 */
public record ClaimKey(String clientId, InstanceKey key) {}
