// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Logins of clients that guess passwords, and of others at the same time. */
class LoginServiceTest {

    private static final String HOST = "10.0.0.1";
    private static final String WRONG = "unknown user or wrong password";
    private static final String LIMITED = "too many failed logins";

    private final UserDirectory users = new UserDirectory();
    private long nowMs = 1_000_000;
    private final LoginService logins = new LoginService(
            () -> users,
            AccountStore.NONE,
            new LoginTokens(new byte[32], 60_000, () -> nowMs),
            new AuditLog(),
            () -> nowMs);

    LoginServiceTest() {
        Principal deployer = new Principal("deployer", List.of());
        users.add(deployer);
        users.addUser(new User(deployer, UsersText.SECRET));
    }

    @AfterEach
    void close() {
        logins.close();
    }

    /** The user's name, or the message of the refusal. */
    private static String outcome(CompletableFuture<Principal> login) {
        return login.handle((principal, refusal) -> refusal == null ? principal.name() : refusal.toString())
                .join();
    }

    private String login(String user, String password, String host) {
        return outcome(logins.verify(user, password, host));
    }

    @Test
    void parallelGuessesAreLimitedLikeSuccessiveOnes() {
        List<CompletableFuture<Principal>> guesses = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            guesses.add(logins.verify("deployer", "guess " + i, HOST));
        }
        List<String> outcomes = guesses.stream().map(LoginServiceTest::outcome).toList();
        assertThat(outcomes).filteredOn(outcome -> outcome.contains(WRONG)).hasSize(5);
        assertThat(outcomes).filteredOn(outcome -> outcome.contains(LIMITED)).hasSize(95);
    }

    @Test
    void programsThatStartAtTheSameTimeCanAllLogIn() {
        List<CompletableFuture<Principal>> starting = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            starting.add(logins.verify("deployer", "secret", HOST));
        }
        assertThat(starting).extracting(LoginServiceTest::outcome).containsOnly("deployer");
    }

    @Test
    void aProgramWithAnOutdatedPasswordDoesNotLockOutItsNeighbours() {
        for (int i = 0; i < 100; i++) {
            assertThat(login("deployer", "outdated", HOST)).contains(WRONG);
        }
        assertThat(login("deployer", "secret", HOST)).isEqualTo("deployer");
    }

    @Test
    void aClientThatIsLimitedCannotGuessARecentlyCheckedPassword() {
        assertThat(login("deployer", "secret", "10.0.0.2")).isEqualTo("deployer");
        for (int i = 0; i < 5; i++) {
            assertThat(login("deployer", "guess " + i, HOST)).contains(WRONG);
        }
        assertThat(login("deployer", "secret", HOST)).contains(LIMITED, "try again in 6 s");
        nowMs += 6_000;
        assertThat(login("deployer", "secret", HOST)).isEqualTo("deployer");
    }

    @Test
    void allAddressesOfAnIpv6NetworkShareALimit() {
        for (int i = 0; i < 5; i++) {
            assertThat(login("deployer", "guess " + i, "2001:db8:0:1:0:0:0:" + i))
                    .contains(WRONG);
        }
        assertThat(login("deployer", "secret", "2001:db8:0:1:ffff:0:0:1")).contains(LIMITED);
        assertThat(login("deployer", "secret", "2001:db8:0:2:0:0:0:1")).isEqualTo("deployer");
    }

    @Test
    void tooLongNamesAndPasswordsAreRefusedAtOnce() {
        String huge = "x".repeat(15_000_000);
        for (String user : List.of("deployer", "unknown")) {
            assertThat(logins.verify(user, huge, HOST)).isCompletedExceptionally();
            assertThat(login(user, "ä".repeat(37), HOST)).contains("password: too long (expected: at most 72 bytes)");
        }
        assertThat(logins.verify(huge, "secret", HOST)).isCompletedExceptionally();
        assertThat(login(huge, "secret", HOST)).contains("user: 15000000 characters (expected: at most 128)");
        assertThat(login("deployer", "secret", HOST)).isEqualTo("deployer");
    }
}
