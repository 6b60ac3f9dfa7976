// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.ldap;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.TestCertificates;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A failure that a real directory cannot be made to show. LdapIT has the others. */
class LdapClientTest {

    /** Like a load balancer that terminates TLS and has no backend. */
    @Test
    @Timeout(60)
    void aServerThatIsSilentAfterTheHandshakeTimesOut() throws Exception {
        TestCertificates ca = new TestCertificates("ca");
        SSLContext tls = ca.clientContext(ca.issue("CN=directory"));
        try (ServerSocket server =
                tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Threads.oneEach("silent").execute(new FutureTask<>(() -> {
                try (Socket connection = server.accept()) {
                    return connection.getInputStream().readAllBytes();
                }
            }));
            LdapSearch search = new LdapSearch(new LdapName("dc=example"), "uid", "", null, "");
            LdapClient client = new LdapClient(List.of("ldaps://127.0.0.1:" + server.getLocalPort()), 1_000, search);
            LdapClient.Access access = new LdapClient.Access("cn=roster", "search", tls.getSocketFactory());
            assertThatThrownBy(() -> client.authenticate(access, "developer", "secret"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("timed out");
        }
    }
}
