// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.server.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscribed client reads what it has just written. */
@Tag("server")
@Tag("gate")
class OwnWritesIT {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSubscribedListHasEachChange(boolean isEphemeral) {
        // The wait for subscribers would hide a late list.
        try (TestServer server = TestServer.start("--deregistration-wait=0");
                RosterClient client = server.client().build()) {
            Instance instance = Instance.builder("127.0.0.7", server.port())
                    .ephemeral(isEphemeral)
                    .build();
            for (int round = 0; round < 100; round++) {
                ServiceName service = ServiceName.of("orders-" + round / 2);
                client.subscribe(service, event -> {});

                if (round % 4 < 2) {
                    client.registerInstance(service, instance);
                } else {
                    client.registerInstanceAsync(service, instance).join();
                }
                assertThat(client.getAllInstances(service)).hasSize(1);

                client.deregisterInstance(service, instance);
                assertThat(client.subscribedInstances(service).orElseThrow()).isEmpty();
            }
        }
    }

    @Test
    void aWatchedConfigurationHasEachChange() {
        try (TestServer server = TestServer.start();
                RosterClient client = server.client().build()) {
            client.configs().subscribe("counter", config -> {});
            for (int round = 0; round < 30; round++) {
                client.configs().publish("counter", "round " + round);

                assertThat(client.configs().get("counter").map(Config::content)).hasValue("round " + round);
            }
        }
    }
}
