// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.listener;

import io.roster.server.core.model.ServiceName;

/**
 * Receives the names of services that begin or cease to exist. Called on the loop that owns the service, in order for
 * each service; must not block and must not call the registry.
 */
public interface ServiceNamesListener {

    /** A service exists now. Its first list may be published a moment later. */
    void onListed(ServiceName service);

    /** A service no longer exists. */
    void onUnlisted(ServiceName service);
}
