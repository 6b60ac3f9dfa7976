// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.TestCertificates;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.OneUserDirectory;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the browser of an LDAP user sees. LdapRenewalTest has the times. */
@Tag("security")
class LdapConsoleTest extends Sites {
    private static final Peer PEER = Peer.at("127.0.0.1");
    private static final String USERS = """
            {"ldap": {"name": "corp", "urls": ["%s"], "caFile": "ca.pem", "bindDn": "cn=roster", "bindPassword": "search",
                      "userBase": "dc=example",
                      "rules": [{"group": "cn=staff", "grants": [{"role": "operate", "namespace": "*"}]}]}}""";

    @Test
    void aLockedUserLosesTheCookie() throws IOException {
        TestCertificates ca = new TestCertificates("ca");
        ca.certificateIn(folder.resolve("ca.pem"));
        OneUserDirectory ldap = opened(new OneUserDirectory(ca));
        Path users = Files.writeString(folder.resolve("users.json"), USERS.formatted(ldap.url()));
        Site site = site("data", Map.of(Setting.USERS, users));
        String login = PEER.http(site.port(), "POST /ui/login?user=developer&password=secret");
        Peer browser = PEER.sending("Cookie", login.replaceFirst("(?is).*?set-cookie: ([^;]+).*", "$1"));
        assertThat(browser.http(site.port(), "GET /ui/session"))
                .startsWith("HTTP/1.1 200")
                .contains("roster-token=eyJ");

        ldap.set(OneUserDirectory.State.USER_LOCKED);
        // Any revocation empties the cache of checked passwords, as a minute would.
        site.parts().access().revoker().revokeUser("corp#other").join();

        assertThat(browser.http(site.port(), "GET /ui/session"))
                .startsWith("HTTP/1.1 403")
                .contains("roster-token=;");
        assertThat(browser.http(site.port(), "GET /ui/session")).startsWith("HTTP/1.1 403");
    }
}
