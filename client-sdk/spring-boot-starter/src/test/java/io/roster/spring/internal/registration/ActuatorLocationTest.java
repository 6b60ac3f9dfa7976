// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;

/** The application listens on port 80, and Actuator on the port in the first column. */
class ActuatorLocationTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
        81, , http:/actuator/health/readiness?a=b;fall=1, http:/actuator/health/readiness?a=b;fall=1;port=81
        81, , http:/actuator/health; port=9, http:/actuator/health; port=9
        81, , http:/actuators, http:/actuators
        81, , tcp, tcp
        81, management.server.base-path=/a/, http:/a/actuator/health, http:/a/actuator/health;port=81
        81, management.endpoints.web.base-path=/, http:/health, http:/health;port=81
        81, management.endpoints.web.base-path=/, http:/readyz, http:/readyz
        81, management.server.ssl.bundle=a, http:/actuator/health, https:/actuator/health;port=81
        81, management.server.ssl.enabled=false, https:/actuator/health, http:/actuator/health;port=81
        80, server.ssl.bundle=a, http:/actuator/health, https:/actuator/health
        80, spring.webflux.base-path=shop, http:/actuator/health, http:/shop/actuator/health
        80, spring.webflux.base-path=shop, http:/shop/actuator/health, http:/shop/actuator/health
        82, local.server.port=82 server.ssl.bundle=a, http:/actuator/health, http:/actuator/health
        """)
    void onlyACheckOfActuatorIsAdjusted(int port, String properties, String check, String expected) {
        assertThat(metadata(port, properties, Map.of("roster.check", check))).containsEntry("roster.check", expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        80, spring.webflux.base-path=/shop, management.context-path, /shop/actuator
        80, server.servlet.context-path=/only-for-servlets, management.context-path,
        80, management.endpoints.web.base-path=/, management.context-path, /
        81, spring.webflux.base-path=/shop, management.context-path, /actuator
        81, management.server.ssl.bundle=a, management.scheme, https
        """)
    void theMetadataSaysWhereActuatorIs(int port, String properties, String key, String expected) {
        assertThat(metadata(port, properties, Map.of()).get(key)).isEqualTo(expected);
    }

    private static Map<String, String> metadata(int port, String properties, Map<String, String> declared) {
        try (var context = new GenericApplicationContext()) {
            TestPropertyValues.of("local.server.port=80", "local.management.port=" + port)
                    .and(properties == null ? new String[0] : properties.split(" "))
                    .applyTo(context);
            context.refresh();
            return new ActuatorLocation(context).addTo(declared, "127.0.0.1", 80);
        }
    }
}
