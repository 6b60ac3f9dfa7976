// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolledSubscriptionsTest {

    private long nowMs;
    private final PolledSubscriptions polled = new PolledSubscriptions(caller -> Standing.CURRENT, () -> nowMs, 80);
    private final Caller ann = loggedIn("ann");
    private final Caller bob = loggedIn("bob");

    @Test
    void aUserDisplacesNoSubscriptionsOfOthers() {
        assertThat(polled.onPoll(ann, "before")).isTrue();
        pollMany(bob);
        assertThat(polled.onPoll(ann, "after")).isTrue();

        assertThat(List.of("before", "after")).allMatch(name -> polled.has(ann, name));
        assertThat(polled.has(bob, "s199")).isFalse();
    }

    @Test
    void repeatedAndExpiredPollsTakeNoRoom() {
        pollMany(bob);
        pollMany(bob);
        nowMs += PolledSubscriptions.LIFETIME.toMillis();

        pollMany(ann);

        assertThat(polled.has(ann, "s69")).isTrue();
    }

    private void pollMany(Caller caller) {
        for (int i = 0; i < 200; i++) {
            assertThat(polled.onPoll(caller, "s" + i)).isTrue();
        }
    }

    private static Caller loggedIn(String user) {
        return new Caller(new Principal(user, List.of()).provenBy(new VerifiedCredential.Login(null, 0)), "10.0.0.1:1");
    }
}
