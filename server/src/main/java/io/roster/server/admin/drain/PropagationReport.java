// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.push.SubscriberReport;

/**
 * Which subscribers of all servers have a list.
 *
 * @param current the present list of this server
 * @param subscribers the subscribers of all servers
 */
public record PropagationReport(ServiceSnapshot current, SubscriberReport subscribers) {}
