// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EndedLoginsTest {

    private final EndedLogins ended = new EndedLogins(80);

    @Test
    void aUserDisplacesOnlyItsOwnLogouts() {
        ended.add(new Logout("before", "ann", 0, 1_000));
        logOutOften("bob", 0);
        ended.add(new Logout("after", "ann", 0, 1_000));

        assertThat(List.of("before", "after", "bob199")).allMatch(ended::contains);
        assertThat(ended.contains("bob0")).isFalse();
    }

    @Test
    void expiredLogoutsMakeRoom() {
        logOutOften("bob", 0);
        logOutOften("ann", 1_000);

        assertThat(ended.contains("ann130")).isTrue();
        assertThat(ended.contains("bob199")).isFalse();
    }

    private void logOutOften(String user, long nowMs) {
        for (int i = 0; i < 200; i++) {
            ended.add(new Logout(user + i, user, nowMs, nowMs + 1_000));
        }
    }
}
