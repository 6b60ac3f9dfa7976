// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import io.roster.server.push.PollingDelay;

/** Computes how long Eureka's clients in a namespace may lack a list. Thread: any. */
record PollingClients(Registry registry, String namespace) {

    /** By default, a client polls every 30 s, and Spring Cloud's load balancer keeps the result for another 35 s. */
    private static final long OLD_LIST_MS = 65_000;

    /** The delay if there are such clients. They may all use another member, so the caller finds that out. */
    PollingDelay delayOf(ServiceSnapshot list) {
        long changedAtMs = Math.max(list.validFromMs(), registry.lists().hiddenChangedAtMs(list.service()));
        long leftMs = changedAtMs + OLD_LIST_MS - registry.clock().rising().nowMs();
        if (leftMs <= 0 || !isListed(list.service())) {
            return PollingDelay.NONE;
        }
        return new PollingDelay(
                leftMs,
                "Eureka clients",
                "Eureka clients poll, so they cannot confirm the change. With their default intervals, they may use"
                        + " the old list for another " + (leftMs + 999) / 1_000 + " s");
    }

    private boolean isListed(ServiceName service) {
        return service.group().equals(ServiceName.DEFAULT_GROUP)
                && registry.inheritance().lineage().withAncestors(namespace).contains(service.namespace());
    }
}
