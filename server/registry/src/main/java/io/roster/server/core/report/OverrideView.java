// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.report;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;

/**
 * One override in force.
 *
 * @param key the instance, registered or not
 */
public record OverrideView(ServiceName service, InstanceKey key, InstanceOverride override) {}
