// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.Place;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A chosen client of Nacos's HTTP API, which has no connection between two long polls. */
@Tag("server")
class PollingCanaryTest extends Sites {

    private static final String HOST = "127.1.0.1";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashAsItReloadsRollsBack(boolean serverRestarts) throws IOException {
        Site first = absentAfterItsRead();
        if (serverRestarts) {
            first.close();
        }
        Site site = serverRestarts ? site("one") : first;

        read(site);
        poll(site, "new");

        eventually(() -> assertThat(status(site).getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ROLLED_BACK));
        assertThat(status(site).getReason()).contains("crashed");
    }

    @Test
    void aSlowReloadIsNoFailure() throws IOException {
        Site site = absentAfterItsRead();

        poll(site, "new");

        eventually(() -> assertThat(status(site).getHealthyMs()).isPositive());
        assertThat(status(site).getFailuresList()).isEmpty();
    }

    private Site absentAfterItsRead() throws IOException {
        Site site = site("one");
        site.publish("a", "old");
        Socket poll = poll(site, "old");
        eventually(() -> assertThat(site.roster("config", "listeners", "a")).contains(HOST));
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("a", "new"))
                        .setSteps("100%:1h")
                        .build());
        assertThat(new String(poll.getInputStream().readAllBytes(), UTF_8)).contains("a%02DEFAULT_GROUP%01");
        read(site);
        eventually(() -> assertThat(status(site).getReason()).contains("has stopped listening"));
        eventually(() -> assertThat(site.parts()
                        .configs()
                        .rollouts
                        .running()
                        .get(0)
                        .rollout()
                        .progress()
                        .places())
                .allMatch(place -> place.presence() == Place.Presence.UNKNOWN));
        return site;
    }

    private static void read(Site site) throws IOException {
        assertThat(Peer.at(HOST)
                        .sending("Client-AppName", "shop")
                        .http(site.port(), "GET /nacos/v1/cs/configs?dataId=a&group=DEFAULT_GROUP"))
                .endsWith("new");
    }

    private Socket poll(Site site, String content) throws IOException {
        Socket socket = opened(Peer.at(HOST).connect(site.port()));
        String md5 = ContentDigest.of(content.getBytes(UTF_8)).md5Text();
        String request = String.join(
                "\r\n",
                "POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02DEFAULT_GROUP%02" + md5 + "%01 HTTP/1.1",
                "Host: 127.0.0.1",
                "Connection: close",
                "Long-Pulling-Timeout: 30000",
                "Client-AppName: shop",
                "\r\n");
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static Rollout status(Site site) {
        return site.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(Site.config("a")).build());
    }
}
