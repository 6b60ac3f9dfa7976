// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Instance;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New instances that must pass a check of their service, in a cluster. */
@Tag("cluster")
class NewInstancesTest extends Sites {

    @Test
    void noMemberGivesThemTrafficBeforeTheyListen() throws IOException {
        List<Site> members =
                cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of(Setting.ACK_LEVEL, "all"));
        Site first = members.get(0);
        int port = Ports.free();
        List<String> services = List.of("ephemeral", "persistent");
        for (String service : services) {
            first.rule(service, "roster.check", "tcp;interval=1s;initial=unhealthy");
            first.register(service, Site.instance(port).setIp("127.0.0.1").setEphemeral(service.equals("ephemeral")));
            members.forEach(each -> assertThat(each.list(service)).noneMatch(Instance::getHealthy));
        }

        opened(new ServerSocket(port, 1_000, InetAddress.getLoopbackAddress()));

        for (String service : services) {
            members.forEach(
                    each -> Site.eventually(() -> assertThat(each.list(service)).anyMatch(Instance::getHealthy)));
        }
    }

    @Test
    void anAddressThatIsNeverCheckedDoesNotWait() throws IOException {
        Site site = site("data", Map.of(Setting.CHECKED_NETWORKS, "127.0.0.1"));
        site.rule("orders", "roster.check", "tcp;initial=unhealthy");
        site.register("orders", 1);

        assertThat(site.list("orders")).anyMatch(Instance::getHealthy);
    }
}
