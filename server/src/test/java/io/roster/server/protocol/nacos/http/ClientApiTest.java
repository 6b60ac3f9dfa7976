// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.protocol.nacos.http.naming.ClientAddress;
import io.roster.server.settings.Setting;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** How operators see subscribers and clients. */
class ClientApiTest {

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start(Map.of(Setting.STARTUP_GRACE, 0));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Waits until there are so many: a subscription takes effect a moment after its answer. */
    private static JsonNode subscribers(int count) {
        JsonNode list;
        do {
            list = server.get("/v1/ns/service/subscribers?serviceName=udp").json();
        } while (list.get("count").asInt() < count);
        assertThat(list.get("count").asInt()).isEqualTo(count);
        return list;
    }

    @Test
    void twoUdpSubscribersOfOneConnectionAreListedWithTheirPorts() {
        server.get("/v1/ns/instance/list?serviceName=udp&udpPort=50001");
        server.get("/v1/ns/instance/list?serviceName=udp&udpPort=50002");

        JsonNode list = subscribers(2);
        assertThat(list.get("subscribers").findValuesAsText("port")).containsExactlyInAnyOrder("50001", "50002");
        assertThat(list.get("subscribers").findValuesAsText("addrStr"))
                .containsExactlyInAnyOrder("127.0.0.1:50001", "127.0.0.1:50002");

        String subscribers = "/v3/admin/ns/client/service/subscriber/list?serviceName=udp";
        assertThat(server.get(subscribers).data()).hasSize(2);
        assertThat(server.get(subscribers + "&port=50002").data().toString())
                .startsWith("[{\"clientId\":\"127.0.0.1:50002#true\",\"appName\":\"\",\"agent\":")
                .endsWith("\"address\":\"127.0.0.1:50002\",\"app\":\"\",\"addr\":\"127.0.0.1:50002\","
                        + "\"ip\":\"127.0.0.1\",\"port\":50002}]");
        assertThat(server.get(subscribers + "&ip=127.0.0.2").data()).isEmpty();
        assertThat(server.get("/v3/admin/ns/client/subscribe/list?clientId=127.0.0.1:50001%23true")
                        .data()
                        .toString())
                .startsWith("[{\"namespaceId\":\"public\",\"groupName\":\"DEFAULT_GROUP\",\"serviceName\":\"udp\","
                        + "\"subscriberInfo\":{\"appName\":");
    }

    @Test
    void aWebPageCannotSubscribeItsVisitorToDatagrams() {
        HttpServer.Answer answer = server.bare(
                "GET", "/nacos/v1/ns/instance/list?serviceName=page&udpPort=50003", "", "Sec-Fetch-Site", "cross-site");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(server.get("/v1/ns/service/subscribers?serviceName=page")
                        .json()
                        .get("count")
                        .asInt())
                .isZero();
    }

    @Test
    void connectionsOfOneAddressAreOneSubscriber() {
        ClientInfo info = new ClientInfo("nacos", "10.0.0.1:41234", "", "", Map.of(), 0);

        assertThat(ClientAddress.ofSubscriber(new ConnectionBasedClient("c", info, 0)))
                .isEqualTo(new ClientAddress("10.0.0.1", 0));
    }

    @Test
    void publishersCanBeFilteredByAddress() {
        server.post("/v1/ns/instance?serviceName=pub&ip=1.1.1.1&port=1&clusterName=A");
        server.post("/v1/ns/instance?serviceName=pub&ip=1.1.1.2&port=2");

        String list = "/v3/admin/ns/client/service/publisher/list?serviceName=pub";
        assertThat(server.get(list).data()).hasSize(2);
        assertThat(server.get(list + "&port=1").data().toString())
                .isEqualTo("[{\"clientId\":\"1.1.1.1:1#true\",\"ip\":\"1.1.1.1\",\"port\":1,\"clusterName\":\"A\"}]");
        assertThat(server.get(list + "&ip=1.1.1.2&port=1").data()).isEmpty();
        assertThat(server.get("/v2/ns/client/service/publisher/list?serviceName=pub&ip=1.1.1.2")
                        .data()
                        .toString())
                .isEqualTo("[{\"clientId\":\"1.1.1.2:2#true\",\"ip\":\"1.1.1.2\",\"port\":2}]");
    }
}
