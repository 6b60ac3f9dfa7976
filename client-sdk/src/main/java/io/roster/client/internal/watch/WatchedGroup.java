// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.roster.client.ServiceName;

/** The group whose services a watch follows. */
record WatchedGroup(String namespace, String name) {
    ServiceName service(String service) {
        return ServiceName.of(namespace, name, service);
    }

    @Override
    public String toString() {
        return "the services of " + namespace + "/" + name;
    }
}
