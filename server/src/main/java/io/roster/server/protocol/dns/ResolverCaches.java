// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import io.roster.server.push.CacheExpiry;
import io.roster.server.push.CachedLists;
import io.roster.server.push.Propagation;
import java.util.concurrent.TimeUnit;

/** Knows until when resolvers may cache an old list of a service. Thread: any. */
final class ResolverCaches {

    private static final String CLIENTS = "DNS resolvers";

    private final CachedLists lists;
    private final Propagation propagation;
    private final DnsSettings settings;
    private final long ttlMs;

    ResolverCaches(Registry registry, Propagation propagation, DnsSettings settings) {
        this.lists = new CachedLists(registry, CLIENTS);
        this.propagation = propagation;
        this.settings = settings;
        this.ttlMs = TimeUnit.SECONDS.toMillis(settings.ttlSeconds());
    }

    /** See {@link CachedLists#onResponse}. */
    boolean onResponse(ServiceSnapshot list) {
        return lists.onResponse(list, ttlMs);
    }

    /** A server that is gone may have responded about any service, presumably with the same settings. */
    CacheExpiry expiryOf(ServiceName service) {
        if (!settings.shownNamespaces().test(service.namespace())) {
            return CacheExpiry.NONE;
        }
        return lists.expiryOf(service).max(new CacheExpiry(propagation.lastUnknownResponseMs() + ttlMs, CLIENTS));
    }
}
