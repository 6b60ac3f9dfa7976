// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.settings.Setting;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** HTTP errors contain the time after which the client may try again. */
class RetryAfterTest {

    @Test
    void anOverloadErrorIs503WithRetryAfter() {
        RegistryException overloaded =
                RegistryException.of(RegistryException.Code.RESOURCE_EXHAUSTED, "the server is overloaded");
        assertThat(NacosError.of(overloaded).status()).isEqualTo(503);
        assertThat(NacosError.of(overloaded).retryAfterMs()).isZero();
        assertThat(NacosError.of(overloaded.retryAfter(500)).retryAfterMs()).isEqualTo(500);
    }

    @Test
    void pollingSubscribersAreRefusedDuringStartupGraceAndQueriesAreNot() {
        String list = "/v1/ns/instance/list?serviceName=s";
        try (HttpServer server = HttpServer.start(Map.of(Setting.SHUTDOWN_GRACE, 0))) {
            HttpServer.Answer poll = server.get(list + "&udpPort=12345");
            assertThat(poll.status()).isEqualTo(503);
            assertThat(poll.body()).contains("just started");
            assertThat(poll.whole().headers().firstValueAsLong("Retry-After").orElse(0))
                    .isBetween(1L, 10L);
            assertThat(server.get(list).status()).isEqualTo(200);
        }
        try (HttpServer server = HttpServer.start(Map.of(Setting.STARTUP_GRACE, 0))) {
            assertThat(server.get(list + "&udpPort=12345").status()).isEqualTo(200);
        }
    }
}
