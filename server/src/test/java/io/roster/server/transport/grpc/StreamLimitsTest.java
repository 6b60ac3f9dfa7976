// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.roster.server.core.model.Limits;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits for streams and the errors of refused ones. */
class StreamLimitsTest {

    private static final PeerAddress GATEWAY = new PeerAddress("10.0.0.1", "10.0.0.1:40000");
    private static final PeerAddress WORKER = new PeerAddress("10.0.0.2", "10.0.0.2:40000");

    private long nowNanos = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(1);

    @Test
    void streamsAreLimitedPerAddressAndInTotal() {
        StreamLimits limits = limits(2, 3, 1_000);
        limits.enter(GATEWAY, "");
        limits.enter(GATEWAY, "");
        assertThat(refusal(limits, GATEWAY)).hasMessageStartingWith("streams-per-address: limit of 2 reached");
        limits.enter(WORKER, "");
        RegistryException tooMany = refusal(limits, WORKER);
        assertThat(tooMany).hasMessageStartingWith("max-streams: limit of 3 reached");
        assertThat(tooMany.code()).isEqualTo(RegistryException.Code.RESOURCE_EXHAUSTED);
        assertThat(tooMany.retryAfterMs()).isPositive();
        assertThat(limits.count()).isEqualTo(3);
        assertThat(limits.rejectedCount()).isEqualTo(2);
        limits.leave(GATEWAY);
        limits.enter(WORKER, "");
        limits.leave(GATEWAY);
        limits.leave(WORKER);
        limits.leave(WORKER);
        assertThat(limits.count()).isZero();
        limits.enter(GATEWAY, "");
        limits.enter(GATEWAY, "");
    }

    @Test
    void startupGraceLastsUntilRejectedClientsHaveTriedAgain() {
        StreamLimits limits = limits(100, 100, 1);
        TestNode node = new TestNode(1, Limits.DEFAULT, 10_000);
        node.node().startupGrace().awaitRetries(limits::expectsRetries);
        for (int i = 0; i < 5; i++) {
            limits.enter(GATEWAY, "");
        }
        for (int i = 0; i < 19; i++) {
            assertThat(refusal(limits, GATEWAY).retryAfterMs()).isPositive();
        }
        assertThat(refusal(limits, WORKER).retryAfterMs()).isEqualTo(20_000);

        // The SDK waits for up to 30 s.
        nowNanos += TimeUnit.SECONDS.toNanos(30);
        node.advance(30_000);
        assertThat(node.node().startupGrace().isOver()).isFalse();

        nowNanos += TimeUnit.SECONDS.toNanos(4);
        node.advance(4_000);
        assertThat(node.node().startupGrace().isOver()).isTrue();
    }

    /** The rate limit also holds while the clock overflows. */
    @Test
    void aBurstOfFiveTimesTheRateIsAllowed() {
        StreamLimits limits = limits(1_000_000, 1_000_000, 100);
        assertThat(entering(limits, 1_000)).isEqualTo(500);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(entering(limits, 1_000)).isEqualTo(100);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
        assertThat(entering(limits, 1_000)).isEqualTo(10);
        nowNanos += TimeUnit.SECONDS.toNanos(3_600);
        assertThat(entering(limits, 1_000)).isEqualTo(500);
        assertThat(limits.count()).isEqualTo(1_110);
    }

    @Test
    void clientsThatConnectWithoutPauseLeaveRoomForAnotherAccount() {
        StreamLimits limits = limits(1_000_000, 1_000_000, 100);
        for (int round = 0; round < 1_000; round++) {
            assertThat(entering(limits, 600)).isLessThan(600);

            // Each of them fails the test if it is rejected.
            limits.enter(WORKER, "other");
            nowNanos += TimeUnit.MILLISECONDS.toNanos(50);
        }
        assertThat(limits.count()).isBetween(5_400, 5_572);
    }

    @Test
    void refusedStreamsGetIncreasingRetryDelays() {
        StreamLimits limits = limits(1_000_000, 1_000_000, 100);
        entering(limits, 500);
        List<Long> retryDelaysMs = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            RegistryException refusal = refusal(limits, GATEWAY);
            assertThat(refusal).hasMessageStartingWith("max-connects-per-second: limit of 100 reached");
            retryDelaysMs.add(refusal.retryAfterMs());
        }
        assertThat(retryDelaysMs).containsExactly(10L, 20L, 30L, 40L, 50L);
        for (int i = 0; i < 10_000; i++) {
            refusal(limits, GATEWAY);
        }
        assertThat(refusal(limits, GATEWAY).retryAfterMs()).isEqualTo(30_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 2_000, Integer.MAX_VALUE})
    void theLongTermRateIsAsConfigured(int perSecond) {
        StreamLimits limits = limits(Integer.MAX_VALUE, Integer.MAX_VALUE, perSecond);
        int tries = 20_000;
        int entered = 0;
        for (int i = 0; i < tries; i++) {
            entered += entering(limits, 1);
            nowNanos += TimeUnit.MILLISECONDS.toNanos(10);
        }
        long expectedMax = 5L * perSecond + (long) perSecond * tries / 100;
        assertThat((long) entered).isBetween(Math.min(tries, expectedMax) - 2, Math.min(tries, expectedMax + 2));
    }

    private StreamLimits limits(int ofAddress, int inAll, int perSecond) {
        return new StreamLimits(ofAddress, inAll, new ConnectRateLimiter(perSecond, () -> nowNanos), Integer.MAX_VALUE);
    }

    private static RegistryException refusal(StreamLimits limits, PeerAddress peer) {
        return catchThrowableOfType(RegistryException.class, () -> limits.enter(peer, ""));
    }

    private static int entering(StreamLimits limits, int tries) {
        int entered = 0;
        for (int i = 0; i < tries; i++) {
            try {
                limits.enter(GATEWAY, "");
                entered++;
            } catch (RegistryException refused) {
                assertThat(refused.retryAfterMs()).isPositive();
            }
        }
        return entered;
    }
}
