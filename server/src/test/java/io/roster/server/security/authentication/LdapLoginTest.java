// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the rules of the users file give to a user whose password the LDAP directory accepts. */
class LdapLoginTest {

    private static final String USERS = """
            {"ldap": {"name": "corp", "urls": ["%s"], "caFile": "ca.pem", "bindDn": "cn=roster", "bindPassword": "search",
                      "userBase": "dc=example", "rules": [{"group": "cn=staff", %s}]}}""";

    @TempDir
    Path folder;

    @Test
    void aUserGetsTheGrantsOfTheGroup() throws IOException {
        Principal user = logInWithRule("\"grants\": [{\"role\": \"read\", \"namespace\": \"public\"}]");

        assertThat(user.name()).isEqualTo("corp#developer");
        assertThat(user.grants()).hasSize(1);
    }

    @Test
    void aLoginThatGivesNoGrantsIsRejected() {
        assertThatThrownBy(() -> logInWithRule("\"roles\": [\"deleted\"]"))
                .hasMessageContaining("the rules give corp#developer no grants");
    }

    private Principal logInWithRule(String rule) throws IOException {
        TestCertificates ca = new TestCertificates("ca");
        ca.certificateIn(folder.resolve("ca.pem"));
        try (OneUserDirectory ldap = new OneUserDirectory(ca)) {
            Path file = Files.writeString(folder.resolve("users.json"), USERS.formatted(ldap.url(), rule));
            UserDirectory users = new UsersFile(file).read();
            LoginTokens tokens = new LoginTokens(new byte[32], 60_000, () -> 0);
            try (LoginService logins =
                    new LoginService(() -> users, AccountStore.NONE, tokens, new AuditLog(), () -> 0)) {
                return logins.verify("developer", "secret", "127.0.0.1").join();
            }
        }
    }
}
