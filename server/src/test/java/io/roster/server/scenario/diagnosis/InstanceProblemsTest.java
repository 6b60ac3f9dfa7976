// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AddressProblem;
import io.roster.proto.v1.CheckAddressesRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the commands say about instances that consumers cannot use. */
@Tag("server")
class InstanceProblemsTest extends Sites {

    @Test
    void instancesShowsTheRealHealthWithItsCause() throws IOException {
        Site site = site("one");
        site.register(
                "checked",
                Site.instance(Ports.free()).setIp("127.0.0.1").putMetadata("roster.check", "tcp;fall=1;interval=1s"));
        site.register("orders", Site.instance(80).setHealthy(false));
        site.register("orders", 81);
        Site.eventually(
                () -> assertThat(site.list("checked").get(0).getHealthy()).isFalse());

        assertThat(site.roster("instances", "checked"))
                .containsPattern("Unhealthy since .*: TCP connect to port \\d+ failed: connection refused");
        assertThat(site.roster("instances", "checked", "-o", "json"))
                .contains("\"healthy\":false", "\"health\":\"HEALTH_CHECK_FAILS\"", "\"registeredHealthy\":true");
        assertThat(site.roster("instances", "orders"))
                .containsPattern(":80 +DEFAULT +Unhealthy: it is registered as unhealthy")
                .containsPattern(":81 +DEFAULT +Healthy");
    }

    @Test
    void aWildcardAddressIsOneProblemInTheWholeCluster() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Site site = members.get(0);
        Site other = members.get(1);
        site.register("oap", Site.instance(80).setIp("0.0.0.0"));
        site.register("oap", Site.instance(81).setIp("[::]"));
        site.register("oap", Site.persistent(82).setIp("0:0:0:0:0:0:0:0"));
        Site.eventually(() -> assertThat(other.list("oap")).hasSize(3));

        assertThat(problems(other))
                .allMatch(each -> each.getUnreachable() && each.getText().contains("wildcard"))
                .extracting(each -> each.getInstance().getPort() + " " + each.getLikelyIp())
                .containsExactlyInAnyOrder("80 127.0.0.1", "81 127.0.0.1", "82 ");
        for (String address : List.of("0.0.0.0:80", "[::]:81", "[::]:82")) {
            assertThat(other.roster("explain", "oap", address)).contains("wildcard");
        }

        site.rule("oap", "roster.addresses", "0.0.0.0=connection,::=connection");
        Site.eventually(() -> assertThat(problems(other))
                .filteredOn(each -> each.getText().contains("wildcard"))
                .hasSize(1));
    }

    @Test
    void anAddressThatNamesNoHostIsAProblem() throws IOException {
        Site site = site("one");
        List<String> unusable =
                List.of("localhost/127.0.0.1", "/127.0.0.7", "${POD_IP}", "$(POD_IP)", "%HOST%", "127.0.0.256");
        unusable.forEach(ip -> site.register("pay", Site.instance(80).setIp(ip)));
        site.register("pay", Site.instance(80).setIp("localhost"));

        String problem = "is not the IP address or name of a host";
        assertThat(problems(site))
                .filteredOn(each -> each.getText().contains(problem))
                .map(each -> each.getInstance().getIp())
                .containsExactlyInAnyOrderElementsOf(unusable);
        assertThat(site.roster("explain", "pay", "[localhost/127.0.0.1]:80")).contains(problem);
    }

    private static List<AddressProblem> problems(Site site) {
        return site.diagnosis()
                .checkAddresses(CheckAddressesRequest.getDefaultInstance())
                .getAddressesList();
    }
}
