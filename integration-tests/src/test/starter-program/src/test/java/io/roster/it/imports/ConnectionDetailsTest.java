// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import io.roster.spring.RosterConnectionDetails;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;

class ConnectionDetailsTest {

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    static class Container {

        @Bean
        RosterConnectionDetails roster() {
            return () -> List.of(roster.address());
        }
    }

    @Test
    void aBeanReplacesThePropertiesForTheRegistrationAndForOptionalImports() {
        try (var context = new SpringApplicationBuilder(Container.class, ImportsTest.Application.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.application.name=shop",
                        "--spring.config.import=optional:roster:shop.yaml",
                        "--roster.server=",
                        "--roster.tls-ca=missing.pem",
                        "--roster.timeout=1m",
                        "--roster.instance.ip=127.0.0.1",
                        "--roster.instance.port=80",
                        "--roster.instance.stop-delay=0")) {
            RosterClient client = context.getBean(RosterClient.class);
            assertThat(client.getAllInstances("shop")).hasSize(1);

            client.configs().publish("shop.yaml", "shop.limit: 3");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> context.getBean(ImportsTest.Shop.class).getLimit() == 3);
        }
    }
}
