// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizing rule of {@code limits.md} agrees with the live heap of a server within a quarter. */
@Tag("faults")
class SizingIT {

    @AutoClose
    private final SmallServer server;

    SizingIT(@TempDir Path folder) throws Exception {
        server = new SmallServer(SmallServer.users(folder), 1);
    }

    @Test
    void aClientTakes13KilobytesAndASubscription170Bytes() throws Exception {
        int clients = 1_500;
        List<String> services = Pressure.names("service", 50);
        try (Team team = new Team(server, "shop", SmallServer.OPERATOR)) {
            // The first one loads the classes.
            team.client(team.connect()).subscribe(services);
            long empty = server.liveHeapBytes();
            List<Team.Client> all = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                all.add(team.client(team.connect()));
            }
            long connected = server.liveHeapBytes();
            for (Team.Client client : all) {
                client.subscribe(services);
            }
            long subscribed = server.liveHeapBytes();

            assertThat(13_000.0 * clients / (connected - empty)).isBetween(0.75, 1.25);
            assertThat(170.0 * clients * services.size() / (subscribed - connected))
                    .isBetween(0.75, 1.25);
        }
    }

    @Test
    void aNacosClientTakes13KilobytesAndASubscription620Bytes() throws Exception {
        int clients = 600;
        List<String> services = Pressure.names("service", 15);
        try (Team team = new Team(server, "shop", SmallServer.OPERATOR)) {
            // The first one loads the classes.
            new NacosSession(team).subscribe("first", "");
            long empty = server.liveHeapBytes();
            List<NacosSession> all = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                all.add(new NacosSession(team));
                all.get(i).subscribe("first", "");
            }
            long connected = server.liveHeapBytes();
            for (NacosSession session : all) {
                for (String service : services) {
                    session.subscribe(service, "");
                }
            }
            long subscribed = server.liveHeapBytes();

            assertThat(13_000.0 * clients / (connected - empty)).isBetween(0.75, 1.25);
            assertThat(620.0 * clients * services.size() / (subscribed - connected))
                    .isBetween(0.75, 1.25);
        }
    }
}
