// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import io.roster.junit.RosterExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** An application that stops just after its server must not skip the deregistration. */
@ExtendWith(OutputCaptureExtension.class)
class StopDuringRestartTest {

    private static ConfigurableApplicationContext application;
    private static ConfigurableApplicationContext offline;

    @RegisterExtension
    static final BeforeAllCallback startBothAndStopTheServer = test -> {
        RosterExtension roster = new RosterExtension();
        roster.beforeAll(test);
        try {
            application = start(roster, "1d");
            offline = start(roster, "1s");
        } finally {
            roster.afterAll(test);
        }
    };

    @Test
    void itWaitsForAReconnectButNotForever(CapturedOutput output) {
        RosterClient client = application.getBean(RosterClient.class);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.serverStatus().state() == ServerStatus.State.CONNECTING);

        application.close();

        assertThat(output).containsPattern("has not confirmed the deregistration of .*leaving.*TimeoutException");
    }

    @Test
    void anOfflineApplicationTriesItsServersOnceMore(CapturedOutput output) {
        await().atMost(Duration.ofMinutes(1)).until(offline.getBean(RosterClient.class)::isOffline);

        offline.close();

        assertThat(output).containsPattern("has not confirmed the deregistration of .*leaving.*RosterException");
    }

    private static ConfigurableApplicationContext start(RosterExtension roster, String timeout) {
        return new SpringApplicationBuilder(CloudContractsTest.Application.class)
                .run(
                        "--spring.application.name=leaving",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--roster.server=" + roster.address(),
                        "--roster.timeout=" + timeout,
                        "--roster.cache.enabled=false");
    }
}
