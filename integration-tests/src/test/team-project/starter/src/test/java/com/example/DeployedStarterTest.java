// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

class DeployedStarterTest {

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension().shared();

    @EnableAutoConfiguration
    static class Orders {}

    @Test
    void anApplicationStartsWithItsConfigurationAndAClient() {
        try (RosterClient client = RosterClient.connect(roster.address())) {
            client.configs().publish("orders.yaml", "discount: 10");
        }

        try (ConfigurableApplicationContext orders =
                SpringApplication.run(Orders.class, "--spring.config.import=roster:orders.yaml")) {
            assertEquals("10", orders.getEnvironment().getProperty("discount"));
            assertEquals(List.of(), orders.getBean(RosterClient.class).getAllInstances("shop"));
        }
    }
}
