// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The hosts that use plain text although the server has a certificate. Thread: any. */
public final class PlainTextClients {

    private static final int MAX_HOSTS = 1_000;

    private final Multiset<String> connected = ConcurrentHashMultiset.create();

    /** Clients of HTTP may connect for each request. */
    private final Cache<String, Boolean> recent = CacheBuilder.newBuilder()
            .maximumSize(MAX_HOSTS)
            .expireAfterWrite(Duration.ofMinutes(5))
            .build();

    public void onConnect(String host) {
        connected.add(host);
    }

    public void onDisconnect(String host) {
        recent.put(host, true);
        connected.remove(host);
    }

    /** Those that are connected, or were within five minutes; sorted. */
    public List<String> hosts() {
        return Stream.concat(connected.elementSet().stream(), recent.asMap().keySet().stream())
                .distinct()
                .sorted()
                .limit(MAX_HOSTS)
                .toList();
    }
}
