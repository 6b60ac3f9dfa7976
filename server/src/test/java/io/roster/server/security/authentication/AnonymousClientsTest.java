// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.ServiceName;
import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.AnonymousClients.Host;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnonymousClientsTest {

    private static final Host HOST = new Host("127.0.0.2", false);

    private final UserDirectory directory = new UserDirectory();
    private long nowMs;
    private final AnonymousClients clients = new AnonymousClients(() -> directory, () -> nowMs);

    AnonymousClientsTest() {
        directory.grantToAnonymous(List.of(new Grant(Role.READ, "public", "")));
    }

    @Test
    void aHostIsListedUntilFiveMinutesAfterItsLastCallHasEnded() {
        Caller caller = new Caller(Objects.requireNonNull(clients.admit(null, "127.0.0.2:1")), "127.0.0.2:1");
        OpenCalls.Entry stream = new OpenCalls(any -> Standing.CURRENT, clients).add(caller, revoked -> {});
        nowMs += 900_000;
        assertThat(clients.idleMs()).isEqualTo(Map.of(HOST, 0L));

        stream.remove();
        nowMs += 299_999;
        assertThat(clients.idleMs()).isEqualTo(Map.of(HOST, 299_999L));
        nowMs++;
        assertThat(clients.idleMs()).isEmpty();
    }

    @Test
    void theListIsBounded() {
        for (int i = 0; i < 5_000; i++) {
            clients.admit(null, "127.0." + i / 250 + '.' + i % 250 + ":1");
        }
        assertThat(clients.idleMs()).hasSize(AnonymousClients.MAX_HOSTS);
    }

    @Test
    void clientsThatKeepTheirPlaceholderReconnectLessAndLessOften() {
        assertThat(clients.loginWaitMs()).isEqualTo(20_000);
        nowMs = 3_600_000;
        assertThat(clients.loginWaitMs()).isEqualTo(600_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"operate public", "read public +secrets"})
    void theyCannotOperateOrDecrypt(String grant, @TempDir Path folder) {
        UsersFile file = new UsersFile(new UsersText().anonymous(grant).in(folder.resolve("users.json")));
        assertThatThrownBy(file::read).hasMessageContainingAll("grants operate or secrets to anonymous", "line 1");
    }

    @Test
    void theyCannotTakeOverAnotherSpellingOfAName(@TempDir Path folder) throws IOException {
        ServiceName open = new ServiceName("public", "DEFAULT_GROUP", "shop");
        ServiceName closed = new ServiceName("public", "DEFAULT_GROUP", "Shop");
        try (TestAccess access = new TestAccess(folder, new UsersText().anonymous("write public shop"))) {
            assertThat(access.control().safeSpellings(List.of(open, closed))).containsExactly(closed);
        }
    }
}
