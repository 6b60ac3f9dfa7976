// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.InstanceKey;

/** Which persistent instances of a service are the same one. */
public enum InstanceMatch {
    /** Those with the same IP address, port and cluster. */
    KEY,
    /** Those with the same IP address and port, as in Nacos. */
    ADDRESS;

    /** Whether two keys mean the same instance. */
    public boolean isSame(InstanceKey one, InstanceKey other) {
        return this == KEY
                ? one.equals(other)
                : one.port() == other.port() && one.ip().equals(other.ip());
    }
}
