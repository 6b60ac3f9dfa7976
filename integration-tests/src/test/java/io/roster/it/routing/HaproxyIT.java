// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import io.roster.client.Instance;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** HAProxy finds instances through DNS. One of its three name servers is down. */
@Tag("routing")
class HaproxyIT extends HttpBalancerContract {

    @Override
    Balancer startBalancer(TestServer server) throws IOException {
        return start(server, example("haproxy"));
    }

    private Balancer start(TestServer server, String example) throws IOException {
        int port = TestServer.freePorts();
        String configuration = example.replace("10.0.0.1:8053", "127.0.0.1:" + TestServer.freePorts())
                .replaceAll("10\\.0\\.0\\.\\d:8053", "127.0.0.1:" + server.dnsPort())
                .replace("*:8080", "127.0.0.1:" + port)
                // It would hide a call to a wrong address.
                .replace("option redispatch 1", "");
        return startProxy(port, "haproxy.cfg", configuration, DebianProgram.find("haproxy"), "-db", "-f");
    }

    @Test
    void withALargerLimitUdpHasRoomFor200Instances() throws Exception {
        TestServer server = startRegistry("--dns-max-udp-bytes=32768");
        List<Instance> all = register(200, each -> each);

        assertShares(ready(start(server, example("haproxy").replace("tcp@", ""))), all);
    }
}
