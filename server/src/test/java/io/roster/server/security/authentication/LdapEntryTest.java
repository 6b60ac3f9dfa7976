// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.server.security.files.UnusableFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes in the section {@code ldap} of the users file. */
class LdapEntryTest {

    private static final JsonMapper JSON = new JsonMapper();
    private static final String VALID = """
            {"name": "corp", "urls": ["ldaps://127.0.0.1:1"], "bindDn": "cn=roster", "bindPassword": "hidden",
             "userBase": "dc=example", "rules": [{"group": "cn=staff", "roles": ["readers"]}]}""";

    @TempDir
    Path directory;

    @Test
    void aValidSectionNeedsNoDirectory() throws IOException {
        assertThat(read("\"userFilter\": \"(&(objectClass=user)(!(locked=TRUE)))\"")
                        .ldap())
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "urls": []                                       | has no ldap.urls
            "urls": ["ldap://127.0.0.1"]                     | expected: ldaps://HOST
            "urls": ["ldaps://127.0.0.1 ldap://127.0.0.1"]   | ldap.urls
            "urls": ["ldaps:///dc=example"]                  | ldap.urls
            "urls": ["ldaps://:636"]                         | ldap.urls
            "urls": ["ldaps://127.0.0.1:65536"]              | ldap.urls
            "urls": ["ldaps://roster:hidden@127.0.0.1"]      | ldap.urls
            "url": "ldaps://127.0.0.1"                       | unknown key url
            "bindDn": " "                                    | has no ldap.bindDn
            "bindPassword": ""                               | has no password
            "bindPasswordFile": "gone"                       | one of them
            "bindPassword": null, "bindPasswordFile": "gone" | gone does not exist
            "caFile": "users.json"                           | no certificate
            "userBase": "example.com"                        | ldap.userBase
            "userAttribute": "uid={0}"                       | ldap.userAttribute
            "userFilter": "(uid={0})"                        | without placeholders
            "userFilter": "objectClass=person"               | ldap.userFilter
            "userFilter": "(a=b))(c=d"                       | ldap.userFilter
            "groupFilter": "(objectClass=group)"             | with {dn} or {user}
            "groupFilter": "(member={dn})"                   | has no ldap.groupBase
            "timeoutMs": 5                                   | expected: 100 to 60000
            "rules": [{"group": "staff", "roles": ["a"]}]    | expected: a full DN
            """)
    void theErrorNamesTheMistakeAndNoPassword(String change, String error) {
        assertThatThrownBy(() -> read(change))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining(error)
                .hasMessageNotContaining("hidden");
    }

    private UserDirectory read(String change) throws IOException {
        ObjectNode ldap = (ObjectNode) JSON.readTree(VALID);
        ldap.setAll((ObjectNode) JSON.readTree('{' + change + '}'));
        return new UsersFile(Files.writeString(directory.resolve("users.json"), "{\"ldap\":" + ldap + '}')).read();
    }
}
