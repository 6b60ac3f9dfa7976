// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Instance;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nacos Java 1.x sends each request to any member, so one address registers its services with different members. If a
 * heartbeat does not find its instance, the client registers it again with the values of the last list that it got,
 * including those of overrides and drains.
 */
@Tag("cluster")
@Tag("gate")
class DividedAddressTest extends Sites {
    private static final String LONG_LEASE =
            "&metadata=preserved.heart.beat.timeout%3D600000,preserved.ip.delete.timeout%3D600000";

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void eachMemberFindsEachInstanceOfTheAddress() throws Exception {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        List<String> services = List.of("orders", "billing");
        for (int member = 0; member < services.size(); member++) {
            nacos(members.get(member), "POST", "instance?ip=::1&serviceName=" + services.get(member) + LONG_LEASE);
        }
        members.forEach(member -> services.forEach(service -> member.awaitPorts(service, 80)));
        String copied = URLEncoder.encode("{\"ip\":\"::1\",\"port\":80,\"weight\":5}", UTF_8);

        for (Site member : members) {
            for (String service : services) {
                String heartbeat = "instance/beat?ip=::1&serviceName=" + service;
                assertThat(nacos(member, "PUT", heartbeat)).contains("\"code\":10200");
                assertThat(nacos(member, "PUT", heartbeat + "&beat=" + copied)).contains("\"code\":10200");
                assertThat(member.list(service)).extracting(Instance::getWeight).containsExactly(1.0);
            }
        }

        nacos(members.get(2), "DELETE", "instance?ip=0:0:0:0:0:0:0:1&serviceName=orders");
        members.forEach(member -> member.awaitPorts("orders"));
        assertThat(nacos(members.get(1), "PUT", "instance/beat?ip=::1&serviceName=orders"))
                .contains("\"code\":20404");
    }

    private String nacos(Site member, String method, String request) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + member.port() + "/nacos/v1/ns/" + request + "&port=80");
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(address)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
