// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.NamespaceUse;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deleting a namespace names the clients that still read from it. */
class NamespaceUseTest extends Sites {

    @Test
    @Tag("cluster")
    @Tag("gate")
    void clientsOfAllMembersAndSilentMembersAreNamed() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> all = cluster(ports, Map.of(Setting.CONFIG_HISTORY_VERSIONS, 1));
        Site asked = all.get(0);
        Site.eventually(() -> asked.inherit("kid", "public"));
        all.forEach(member -> Site.eventually(() -> member.publish("db", "inherited")));
        asked.register("orders", 1);
        opened(new Program(asked, "127.0.0.21", "shop")).subscribes("kid/orders");
        opened(new Program(all.get(1), "127.0.0.22", "mail")).watches("kid/db", "never");
        opened(new Program(asked, "127.0.0.23", "parent")).subscribes("orders").watches("db", "never");
        all.get(2).close();
        Site.eventually(() -> asked.publish("db", "has a leader"));

        assertThat(asked.roster("namespace", "delete", "kid", "--yes"))
                .contains(
                        "shop on 127.0.0.21, service orders",
                        "127.0.0.22, configuration db, server 127.0.0.1:" + ports.get(1),
                        "no response from 127.0.0.1:" + ports.get(2),
                        "Deleted namespace kid.")
                .doesNotContain("127.0.0.23");

        // With a member down, the others still keep a deleted content beyond the limits of the history.
        asked.delete("db");
        asked.roster("config", "undelete", "db");
        all.get(1).awaitContent("db", "has a leader");
    }

    @Test
    void prefixListenersBehindOneAddressAreToldApartUpToALimit() throws Exception {
        Site site = site("site");
        site.inherit("kid", "public");
        site.inherit("unused", "public");
        for (int process = 0; process < 102; process++) {
            site.configs()
                    .watch(WatchConfigsRequest.newBuilder()
                            .setProcess("process-" + process)
                            .addSelectors(ConfigSelector.newBuilder()
                                    .setNamespace("kid")
                                    .setDataId("db")
                                    .setPrefix(true))
                            .build())
                    .next();
        }

        NamespaceUse use = site.operator()
                .deleteNamespace(
                        DeleteNamespaceRequest.newBuilder().setId("kid").build())
                .getUse();

        assertThat(use.getClientsList())
                .hasSize(100)
                .allMatch(each -> each.getConfig().equals("db*"));
        assertThat(use.getOmitted()).isEqualTo(2);
        assertThat(site.roster("namespace", "delete", "unused", "--json")).isEqualToIgnoringNewLines("{}");
    }
}
