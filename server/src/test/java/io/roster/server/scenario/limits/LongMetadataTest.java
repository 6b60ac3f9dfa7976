// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Instance;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default limit of metadata in a cluster. */
@Tag("limits")
class LongMetadataTest extends Sites {
    private static final Map<Setting, Object> SETTINGS = Map.of(Setting.LEAVE_GRACE, 0, Setting.WARM_START, true);

    @Test
    void itAppliesBeforeAllMembersHaveMet() {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        Site first = opened(member(ports.get(0), ports, SETTINGS));
        opened(member(ports.get(2), ports, SETTINGS));
        first.awaitReady();

        first.register("orders", wide(1));

        opened(member(ports.get(1), ports, SETTINGS)).awaitPorts("orders", 1);
    }

    @Test
    void aMemberThatRestartsWithoutAQuorumKeepsIt() {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = cluster(ports, SETTINGS);
        members.get(0).register("orders", wide(1));
        members.get(1).awaitPorts("orders", 1);
        members.get(1).close();
        members.get(0).register("orders", wide(2));
        members.get(0).close();

        Site restarted = opened(member(ports.get(0), ports, SETTINGS));
        restarted.register("orders", wide(3));

        assertThat(restarted.ports("orders")).containsExactly(1, 2, 3);
    }

    private static Instance.Builder wide(int port) {
        return Site.instance(port).putMetadata("methods", "m".repeat(16_000));
    }
}
