// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.registration.Registrations.Lifetime;
import io.roster.client.internal.session.ClientIdentity;
import io.roster.client.internal.session.ServerAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client.
 *
 * @param isTimeoutSet whether the user has set the timeout, so that the client's own start counts against it
 * @param gracePeriodMs how long the server keeps the client's instances after its connection breaks
 * @param isGracePeriodFixed whether the user has set that time, so that the server does not prolong it in an outage
 * @param listenerExecutor null means a thread of the client's own
 * @param cacheDirectory the local cache for these servers, this namespace and this user; null if there is none
 */
record ClientSettings(
        List<ServerAddress> servers,
        String app,
        String namespace,
        Map<String, String> labels,
        long timeoutMs,
        boolean isTimeoutSet,
        long gracePeriodMs,
        boolean isGracePeriodFixed,
        Lifetime lifetime,
        @Nullable Executor listenerExecutor,
        ClientIdentity identity,
        @Nullable Path cacheDirectory,
        boolean cachesSecrets,
        CiphertextPolicy ciphertext,
        boolean startsOffline,
        boolean subscribesOffline,
        boolean subscribesImplicitly) {
    private static final int MAX_LABELS = 32;

    static final long DEFAULT_TIMEOUT_MS = 5_000;

    /** Enough for a connection that breaks on the way, and for a few attempts to reconnect. */
    static final long DEFAULT_GRACE_PERIOD_MS = 5_000;

    ClientSettings {
        servers = List.copyOf(servers);
        labels = Map.copyOf(labels);
        require(!servers.isEmpty(), "servers", servers, "at least one");
        require(timeoutMs > 0, "timeout", timeoutMs + " ms", "> 0");
        require(gracePeriodMs >= 0, "gracePeriod", gracePeriodMs + " ms", ">= 0");
        require(!namespace.isEmpty(), "namespace", "\"\"", "a name");
    }

    /** The labels for gray versions of configurations: also the application, if there is room. */
    Map<String, String> configLabels() {
        Map<String, String> all = new HashMap<>(labels);
        if (!app.isEmpty() && all.size() < MAX_LABELS) {
            all.putIfAbsent("app", app);
        }
        return Map.copyOf(all);
    }

    private static void require(boolean condition, String field, Object value, String expected) {
        if (!condition) {
            throw new RosterException(
                    RosterException.Code.INVALID_ARGUMENT,
                    field + ": " + value + " (expected: " + expected + ")",
                    field,
                    null);
        }
    }
}
