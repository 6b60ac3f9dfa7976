// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.server.LoggedWarnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A users file of the wrong shape is rejected with the key and the type that it needs. */
class UsersFileMessagesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"ldap": {"urls": "hunter2"}}                       | ldap.urls at line 1             | a list in [ ]
        {"ldap": {"urls": [["hunter2"]]}}                   | ldap.urls[0]                    | a string in double quotes
        {"ldap": {"timeoutMs": "hunter2"}}                  | ldap.timeoutMs                  | a whole number
        {"ldap": {"timeoutMs": 99999999999}}                | ldap.timeoutMs                  | a whole number
        {"ldap": ["hunter2"]}                               | for ldap at                     | an object in { }
        {"issuers": [{}, {"scopes": "hunter2 groups"}]}     | issuers[1].scopes               | a list in [ ]
        {"issuers": [{"audience": ["hunter2"]}]}            | issuers[0].audience             | a string in double quotes
        {"users": {"name": "hunter2"}}                      | for users at                    | a list in [ ]
        {"users": [{"grants": ["hunter2"]}]}                | users[0].grants[0]              | an object in { }
        {"users": [{"grants": [{"secrets": "hunter2"}]}]}   | users[0].grants[0].secrets      | true or false
        {"issuer": []}                                      | unknown key issuer at           | issuers, ldap
        {"ldap": {"url": "hunter2"}}                        | unknown key url in ldap         | urls
        {"users": [], "users": []}                          | the key users twice             | each key once
        {"users": [{"password": hunter2}]}                  | is not valid JSON at line 1     | double quotes
        ["hunter2"]                                         | is not one JSON object          | ldap
        {} {}                                               | is not one JSON object          | issuers
        """)
    void theMessageNamesTheKeyAndNeverAValue(String json, String problem, String expected, @TempDir Path folder)
            throws IOException {
        UsersFile file = new UsersFile(Files.writeString(folder.resolve("users.json"), json));

        assertThatThrownBy(file::read)
                .hasMessageContainingAll(problem, expected)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void anInvisibleSpaceIsShownWithItsLine(@TempDir Path folder) throws IOException {
        UsersFile file = new UsersFile(Files.writeString(
                folder.resolve("users.json"),
                "{\"anonymous\": {\"grants\":\n[{\"role\": \"read\", \"namespace\": \"prod\u200B\"}]}}"));

        assertThatThrownBy(file::read).hasMessageContaining("users.json has the invisible character U+200B in line 2");
    }

    @Test
    void anInvalidNameIsShownWithItsLine(@TempDir Path folder) {
        UsersFile file = new UsersFile(new UsersText().user("Ann Lee", "read *").in(folder.resolve("users.json")));

        assertThatThrownBy(file::read).hasMessageContainingAll("\"Ann Lee\"", "line 1");
    }

    @Test
    void aGrantForAnImpossibleNamespaceLoadsWithAWarning(@TempDir Path folder) throws IOException {
        Path path = new UsersText()
                .user("ann", "write public.", "read *", "read prod")
                .in(folder.resolve("users.json"));

        try (LoggedWarnings warnings = new LoggedWarnings(folder)) {
            assertThat(new UsersFile(path).read().find("ann")).isNotNull();
            assertThat(warnings.about(path)).hasLineCount(1).contains("a grant for ann", "namespace: \"public.\"");
        }
    }
}
