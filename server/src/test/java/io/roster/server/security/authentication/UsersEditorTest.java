// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the users file by the server. */
class UsersEditorTest {

    @AutoClose
    private final FileWatcher watcher = new FileWatcher(new Workers());

    @AutoClose
    private final AccessControl access;

    private final Path file;

    UsersEditorTest(@TempDir Path folder) throws IOException {
        file = new UsersText()
                .user("deployer", "operate *")
                .token(ApiToken.random(), "robot", "read *")
                .in(folder.resolve("users.json"));
        access = AccessControl.of(
                file,
                AccountStore.NONE,
                new TokenKey(null, folder.resolve("data")),
                60_000,
                watcher,
                new Workers(),
                () -> 0);
    }

    private void login(String password) {
        LoginService logins = access.logins();
        assertThat(logins).isNotNull();
        if (logins != null) {
            logins.login("deployer", password, "127.0.0.1").join();
        }
    }

    @Test
    void aUserWhoKnowsTheOldPasswordCanChangeIt() {
        assertThatThrownBy(() -> access.editor()
                        .changePassword("deployer", "wrong", "better", "127.0.0.1")
                        .join())
                .hasMessageContaining("wrong password");
        assertThatThrownBy(() -> access.editor()
                        .changePassword("deployer", "secret", "", "127.0.0.1")
                        .join())
                .hasMessageContaining("new_password");
        login("secret");
        access.editor()
                .changePassword("deployer", "secret", "better", "127.0.0.1")
                .join();
        login("better");
        assertThatThrownBy(() -> login("secret")).hasMessageContaining("wrong password");
    }

    @Test
    void aNewTokenWorksAtOnceUntilItIsRevoked() {
        ApiToken token = access.editor()
                .createToken("prometheus", List.of(new Grant(Role.READ, "*", "")))
                .join();
        assertThat(access.authenticator().authenticateToken(token.secret()).name())
                .isEqualTo("prometheus");
        assertThat(access.principals())
                .extracting(PrincipalView::name, PrincipalView::kind)
                .containsExactly(
                        org.assertj.core.api.Assertions.tuple("deployer", PrincipalView.Kind.USER),
                        org.assertj.core.api.Assertions.tuple("prometheus", PrincipalView.Kind.TOKEN),
                        org.assertj.core.api.Assertions.tuple("robot", PrincipalView.Kind.TOKEN));
        access.editor().deleteToken("prometheus").join();
        assertThatThrownBy(() -> access.authenticator().authenticateToken(token.secret()))
                .isInstanceOf(RegistryException.class);
        assertThatThrownBy(() -> access.editor().deleteToken("prometheus").join())
                .hasMessageContaining("does not exist");
    }

    @Test
    void aChangeThatTheServerCouldNotReadIsRefused() throws IOException {
        String before = Files.readString(file);
        for (String name : new String[] {"deployer", "", "a b", "x".repeat(200)}) {
            assertThatThrownBy(() -> access.editor()
                            .createToken(name, List.of(new Grant(Role.READ, "*", "")))
                            .join())
                    .hasMessageContaining("expected");
        }
        assertThat(Files.readString(file)).isEqualTo(before);
        try (var files = Files.list(file.resolveSibling("."))) {
            assertThat(files.map(path -> path.getFileName().toString())).doesNotContain("users.json.new");
        }
    }

    @Test
    void aMountedFileIsLeftAlone(@TempDir Path folder) throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("users.json"), file);
        try (AccessControl mounted = AccessControl.of(
                link,
                AccountStore.NONE,
                new TokenKey(null, folder.resolve("data")),
                60_000,
                watcher,
                new Workers(),
                () -> 0)) {
            assertThatThrownBy(() -> mounted.editor().deleteToken("robot").join())
                    .hasMessageContaining("it is a symbolic link");
        }
    }
}
