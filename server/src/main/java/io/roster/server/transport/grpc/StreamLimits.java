// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.RejectionCounter;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the gRPC streams of all APIs: new streams per second, streams in total, and streams per source address. Thread:
 * any.
 */
public final class StreamLimits {

    private static final Logger log = LoggerFactory.getLogger(StreamLimits.class);

    /** Streams are long-lived, so an earlier attempt would rarely succeed. */
    private static final long RETRY_AFTER_MS = 5_000;

    private final ConcurrentMap<String, Integer> byAddress = new ConcurrentHashMap<>();
    private final AtomicInteger streams = new AtomicInteger();
    private final int maxPerAddress;
    private final int max;
    private final ConnectRateLimiter rate;
    private final int requestsPerSecond;
    private final RejectionCounter rejections;

    /**
     * @param maxPerAddress the maximum number of streams from one IP address
     * @param max the maximum number of streams
     * @param rate limits the new streams per second
     * @param requestsPerSecond the maximum number of requests per second of one stream
     */
    public StreamLimits(int maxPerAddress, int max, ConnectRateLimiter rate, int requestsPerSecond) {
        this.requestsPerSecond = requestsPerSecond;
        this.maxPerAddress = maxPerAddress;
        this.max = max;
        this.rate = rate;
        this.rejections = new RejectionCounter(log, "streams rejected", rate::now);
    }

    /**
     * Counts a stream.
     *
     * @param account empty if the stream has none
     * @throws RegistryException RESOURCE_EXHAUSTED if a limit is exceeded; then the stream is not counted
     */
    public void enter(PeerAddress peer, String account) {
        if (byAddress.merge(peer.network(), 1, Integer::sum) > maxPerAddress) {
            leaveAddress(peer);
            throw refused(
                    peer,
                    RegistryException.exhausted(
                            "streams-per-address", maxPerAddress, peer.host() + " should share its streams"),
                    RETRY_AFTER_MS);
        }
        if (streams.incrementAndGet() > max) {
            leave(peer);
            throw refused(peer, RegistryException.exhausted("max-streams", max, "raise the limit"), RETRY_AFTER_MS);
        }
        long retryAfterMs = rate.tryEnter(account);
        if (retryAfterMs > 0) {
            leave(peer);
            throw refused(
                    peer,
                    RegistryException.exhausted(
                            "max-connects-per-second", rate.perSecond(), "try again in " + retryAfterMs + " ms"),
                    retryAfterMs);
        }
    }

    private RegistryException refused(PeerAddress peer, RegistryException refusal, long retryAfterMs) {
        rejections.add(peer.address(), refusal.getMessage());
        return refusal.retryAfter(retryAfterMs);
    }

    /** Counts a stream that was rejected for lack of memory, and returns the error. */
    RegistryException refused(PeerAddress peer, RegistryException refusal) {
        return refused(peer, refusal, RETRY_AFTER_MS);
    }

    /** The number of refused streams since the start. */
    public long rejectedCount() {
        return rejections.count();
    }

    /** Whether clients still wait for the retry times of the connect rate limit. */
    public boolean expectsRetries() {
        return rate.expectsRetries();
    }

    /** Removes an ended stream from the count. */
    public void leave(PeerAddress peer) {
        streams.decrementAndGet();
        leaveAddress(peer);
    }

    private void leaveAddress(PeerAddress peer) {
        byAddress.computeIfPresent(peer.network(), (host, count) -> count == 1 ? null : count - 1);
    }

    int requestsPerSecond() {
        return requestsPerSecond;
    }

    /** The present number of streams. */
    public int count() {
        return streams.get();
    }
}
