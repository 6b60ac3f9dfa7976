// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.server.client.Situation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HttpRedirectsTest {

    private static final long PERIOD_MS = 5_000;

    private Situation situation = Situation.STARTING.behindLog(true);
    private long nowMs;
    private final HttpRedirects redirects = new HttpRedirects(() -> situation, () -> nowMs, 2);

    @Test
    void aClientWithoutAnotherMemberIsServedAgain() {
        assertThat(rejections("a", 4, PERIOD_MS)).containsExactly(true, true, false, false);
        assertThat(rejections("b", 1, PERIOD_MS)).containsExactly(true);
    }

    @Test
    void aClientThatUsesOtherMembersInBetweenIsAlwaysSentThere() {
        assertThat(rejections("a", 20, 2 * PERIOD_MS)).containsOnly(true);
    }

    @Test
    void theNextFaultAsksAgain() {
        assertThat(rejections("a", 3, PERIOD_MS)).endsWith(false);
        situation = situation.behindLog(false);
        assertThat(rejections("a", 1, PERIOD_MS)).containsExactly(false);

        situation = situation.behindLog(true);

        assertThat(rejections("a", 1, PERIOD_MS)).containsExactly(true);
    }

    /** Whether each of a client's next requests here is rejected. */
    private List<Boolean> rejections(String client, int requests, long apartMs) {
        return IntStream.range(0, requests)
                .mapToObj(request -> {
                    nowMs += apartMs;
                    return catchThrowable(() -> redirects.onRequest(client, PERIOD_MS)) != null;
                })
                .toList();
    }
}
