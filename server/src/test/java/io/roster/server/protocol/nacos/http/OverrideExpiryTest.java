// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** As with Nacos, an override that came over its API ends a minute after its instance has gone. */
class OverrideExpiryTest {

    private static final String INSTANCE = "/v1/ns/instance?serviceName=orders&ip=1.1.1.1&port=1";

    @Test
    void anInstanceThatReturnsLaterIsNotDisabledAnyMore() {
        assertThat(ServerConfig.defaults().limits().overrides().expiryMs()).isEqualTo(60_000);
        try (HttpServer server =
                HttpServer.start(Map.of(Setting.HEALTH_CHECK_PERIOD, 20, Setting.OVERRIDE_EXPIRY, 100))) {
            server.post(INSTANCE);
            server.put(INSTANCE + "&enabled=false");
            assertThat(overrides(server)).contains("1.1.1.1");

            server.delete(INSTANCE);
            for (int attempt = 0; overrides(server).contains("1.1.1.1"); attempt++) {
                assertThat(attempt).as("attempts until the override has ended").isLessThan(1_000);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }

            server.post(INSTANCE);
            assertThat(server.hosts("orders").get(0).get("enabled").asBoolean()).isTrue();
        }
    }

    private static String overrides(HttpServer server) {
        return server.get("/v1/ns/instance/overrides?serviceName=orders").body();
    }
}
