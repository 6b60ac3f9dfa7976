// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LogoutsTest {
    @Test
    void onlyAnExpiredLogoutMakesRoomForAnotherOfItsUser() {
        Logouts stored = Logouts.NONE;
        for (int i = 0; i < Logouts.MAX_PER_USER; i++) {
            stored = stored.after(new Logout("login" + i, "ann", i, 1_000 + i));
        }
        Logouts full = stored;

        assertThatThrownBy(() -> full.after(new Logout("next", "ann", 999, 2_000)))
                .hasMessageContaining("too many recent logouts");
        assertThat(full.after(new Logout("next", "bob", 9_000, 10_000)).all()).hasSize(Logouts.MAX_PER_USER + 1);
        assertThat(full.after(new Logout("next", "ann", 9_000, 10_000)).all())
                .map(Logout::login)
                .contains("next", "login1")
                .doesNotContain("login0");
    }
}
