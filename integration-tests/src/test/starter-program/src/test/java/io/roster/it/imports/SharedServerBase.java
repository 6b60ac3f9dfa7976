// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The manual's recipe for tests. Its two subclasses get the same cached context. */
@SpringBootTest(
        classes = ImportsTest.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {"spring.config.import=roster:shared.yaml", "roster.timeout=1m"})
abstract class SharedServerBase {

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension().shared();

    @BeforeAll
    static void publish() {
        try (RosterClient client = RosterClient.builder()
                .servers(roster.address())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            client.configs().publish("shared.yaml", "shop.limit: 5");
        }
    }

    @Test
    void importsAndClientUseTheServer(@Autowired ImportsTest.Shop shop, @Autowired RosterClient client) {
        assertThat(shop.getLimit()).isEqualTo(5);
        assertThat(client.configs().get("shared.yaml")).isPresent();
        assertThat(new RosterExtension().shared().address()).isEqualTo(roster.address());
        assertThatThrownBy(new RosterExtension().with("console", false)::shared).hasMessageContaining("other settings");
    }

    /** The other tests of this module have their own servers. */
    @AfterAll
    static void hideTheServer() {
        System.clearProperty("roster.server");
    }
}
