// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.GetPropagationRequest;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import io.roster.server.text.Text;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeavingSubscribersTest extends Sites {
    /** The last frame of the Nacos client for Go. */
    private static final byte[] GO_AWAY = HexFormat.of().parseHex("000008" + "0700" + "00".repeat(12));

    @Test
    void aNacosSubscriberThatAnnouncesTheEndOfItsConnectionIsNotWaitedFor() throws Exception {
        Site site = site("server", Map.of(Setting.DURABLE, false));
        site.register("orders", 1);
        Peer.Grpc broken = opened(Peer.at("127.1.0.7").grpc(site.port()));
        Peer.Grpc leaving = opened(Peer.at("127.1.0.8").grpc(site.port()));
        new NacosPeer(broken.channel(), "").subscribe("orders");
        new NacosPeer(leaving.channel(), "").subscribe("orders");
        assertThat(subscribers(site)).hasSize(2);

        broken.endWith(new byte[0]);
        leaving.endWith(GO_AWAY);

        Site.eventually(() -> assertThat(subscribers(site)).containsExactly("127.1.0.7 STATE_DISCONNECTED"));
    }

    private static List<String> subscribers(Site site) {
        return site
                .operator()
                .getPropagation(GetPropagationRequest.newBuilder()
                        .setService(Site.service("orders"))
                        .build())
                .getProgressList()
                .stream()
                .map(each -> Text.host(each.getAddress()) + " " + each.getState())
                .toList();
    }
}
