// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Instance;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** PHP's Hyperf registers over gRPC, and then sends HTTP heartbeats that contain only the address and the cluster. */
class PartialHeartbeatsTest extends Sites {

    private Site site;

    @BeforeEach
    void start() throws IOException {
        site = site("one", Map.of(Setting.DURABLE, false));
    }

    private static Instance.Builder instance() {
        return Site.instance(80).putMetadata("protocol", "jsonrpc");
    }

    private void registerOverGrpc(Instance.Builder instance) {
        opened(new Program(site, "127.0.0.9", "orders")).registers("orders", instance);
    }

    private void heartbeat(String fields) throws Exception {
        String beat = URLEncoder.encode("{\"ip\":\"127.0.0.9\",\"port\":80" + fields + "}", UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port()
                        + "/nacos/v1/ns/instance/beat?serviceName=orders&beat=" + beat))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("10200");
    }

    @Test
    void aHeartbeatKeepsWhatItDoesNotContain() throws Exception {
        registerOverGrpc(instance().setWeight(3).setCluster("east"));

        heartbeat("");

        assertThat(site.list("orders")).singleElement().satisfies(listed -> {
            assertThat(listed.getMetadataMap()).containsEntry("protocol", "jsonrpc");
            assertThat(listed.getWeight()).isEqualTo(3);
            assertThat(listed.getCluster()).isEqualTo("east");
        });
    }

    @Test
    void aHeartbeatDoesNotEnableAnInstance() throws Exception {
        registerOverGrpc(instance().setEnabled(false));

        heartbeat(",\"cluster\":\"DEFAULT\"");

        assertThat(site.list("orders")).isEmpty();
    }

    @Test
    void hyperfGetsTrafficAlthoughItRegistersWithWeight0() throws Exception {
        registerOverGrpc(instance().setWeight(0));

        heartbeat(",\"cluster\":\"DEFAULT\"");

        assertThat(site.list("orders")).singleElement().satisfies(listed -> {
            assertThat(listed.getMetadataMap()).containsEntry("protocol", "jsonrpc");
            assertThat(listed.getWeight()).isEqualTo(1);
        });
    }

    @Test
    void aHeartbeatThatMovesAnInstanceKeepsItsMetadata() throws Exception {
        site.register("orders", instance());

        heartbeat(",\"cluster\":\"west\"");

        assertThat(site.list("orders")).singleElement().satisfies(listed -> {
            assertThat(listed.getMetadataMap()).containsEntry("protocol", "jsonrpc");
            assertThat(listed.getCluster()).isEqualTo("west");
        });
    }

    @Test
    void theValuesOfAHeartbeatWin() throws Exception {
        registerOverGrpc(instance().setWeight(3));

        heartbeat(",\"weight\":1,\"metadata\":{\"protocol\":\"grpc\"}");

        assertThat(site.list("orders")).singleElement().satisfies(listed -> {
            assertThat(listed.getMetadataMap()).isEqualTo(Map.of("protocol", "grpc"));
            assertThat(listed.getWeight()).isEqualTo(1);
        });
    }
}
