// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DeployedSdkTest {

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    @Test
    void aRegisteredInstanceIsFound() {
        try (RosterClient client = RosterClient.connect(roster.address())) {
            client.registerInstance("orders", "127.0.0.1", roster.port());

            assertEquals(1, client.getAllInstances("orders").size());
        }
    }
}
