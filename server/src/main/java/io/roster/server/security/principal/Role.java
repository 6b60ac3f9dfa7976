// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.principal;

import java.util.Locale;

/** A set of operations on services. Each role includes the ones before it. */
public enum Role {
    /** Query services and subscribe to them. */
    READ,
    /** Register and deregister instances, and send heartbeats. */
    WRITE,
    /** Set overrides, configure services and use the admin APIs. */
    OPERATE;

    boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** As the users file and {@code --grant} spell it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
