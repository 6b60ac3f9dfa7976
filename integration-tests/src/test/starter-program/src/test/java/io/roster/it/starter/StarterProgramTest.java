// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@DirtiesContext
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.application.name=orders",
            "server.address=127.0.0.1",
            "roster.timeout=1m",
            "roster.instance.weight=2",
            "roster.instance.metadata.zone=east"
        })
class StarterProgramTest {

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    @DynamicPropertySource
    static void server(DynamicPropertyRegistry properties) {
        properties.add("roster.server", roster::address);
    }

    @Test
    void itRegistersWithItsProperties(@Autowired RosterClient client, @LocalServerPort int port) {
        assertThat(client.getAllInstances("orders"))
                .containsExactly(Instance.builder("127.0.0.1", port)
                        .weight(2)
                        .metadata(Map.of("zone", "east"))
                        .build());
    }
}
