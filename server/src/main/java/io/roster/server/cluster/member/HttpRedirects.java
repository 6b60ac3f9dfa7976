// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.client.Situation;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.TableSize;
import io.roster.server.outcome.RegistryException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Asks HTTP clients to try another member while this one {@linkplain Situation#redirectReason cannot serve them}. HTTP
 * has only an error for that, so this is for periodic requests of clients that go on after one. A client whose requests
 * all arrive here has no other member, and gets normal responses again. Thread: any; the monitor guards the table.
 */
public final class HttpRedirects {

    /** For requests whose period is not known. Their clients are asked only once during a fault. */
    public static final long UNKNOWN_PERIOD = Long.MAX_VALUE;

    /** Beyond this many clients, the oldest are forgotten, and are asked again. */
    private static final int MAX_CLIENTS = TableSize.scaled(100_000);

    private final Supplier<Situation> situation;
    private final LongSupplier nowMs;
    private final int rejections;

    /** By a digest of the client, which may have long strings. */
    private final Cache<Long, Series> clients =
            CacheBuilder.newBuilder().maximumSize(MAX_CLIENTS).build();

    /** The requests of a client that have arrived here without a gap. */
    private record Series(long count, long lastMs) {}

    /** Rejects so many requests that a client sends here in a row, before it counts as staying. */
    public HttpRedirects(Supplier<Situation> situation, LongSupplier nowMs, int rejections) {
        this.situation = situation;
        this.nowMs = nowMs;
        this.rejections = rejections;
    }

    /**
     * Called for each request, before its response.
     *
     * @param client its {@code toString} is equal for all requests of one client
     * @param periodMs how often it sends one. If one is missing, the client has used another member, and is asked again
     * @throws RegistryException UNAVAILABLE if the client should try another member
     */
    public void onRequest(Object client, long periodMs) {
        String reason = situation.get().redirectReason();
        if (reason.isEmpty()) {
            if (clients.size() > 0) {
                clients.invalidateAll();
            }
        } else if (count(Digest.ofText(client.toString()), periodMs) <= rejections) {
            throw RegistryException.unavailable(reason + "; try another member, or repeat the request here");
        }
    }

    private synchronized long count(long client, long periodMs) {
        long atMs = nowMs.getAsLong();
        Series series = clients.getIfPresent(client);
        long count = series == null || atMs - series.lastMs() > 1.5 * periodMs ? 1 : series.count() + 1;
        clients.put(client, new Series(count, atMs));
        return count;
    }
}
