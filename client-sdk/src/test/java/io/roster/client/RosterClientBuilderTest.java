// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.internal.registration.Registrations.Lifetime;
import io.roster.client.internal.session.ClientIdentity;
import io.roster.client.internal.session.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class RosterClientBuilderTest {
    private static final ServerAddress LOCAL = new ServerAddress("127.0.0.1", 9848);

    @Test
    void allDefaults() {
        assertThat(RosterClient.builder().servers("127.0.0.1:9848").settings())
                .isEqualTo(new ClientSettings(
                        List.of(LOCAL),
                        "",
                        "public",
                        Map.of(),
                        5_000,
                        false,
                        5_000,
                        false,
                        Lifetime.CONNECTION,
                        null,
                        new ClientIdentity.Anonymous(),
                        null,
                        false,
                        CiphertextPolicy.DENY,
                        false,
                        false,
                        true));
    }

    @Test
    void allSet() {
        Executor executor = Runnable::run;

        ClientSettings settings = RosterClient.builder()
                .servers("127.0.0.1:9848, http://registry:1")
                .app("shop")
                .namespace("blue")
                .label("zone", "z1")
                .timeout(Duration.ofMillis(250))
                .gracePeriod(Duration.ofMillis(750))
                .heartbeats()
                .cacheSecrets(true)
                .ciphertext(CiphertextPolicy.IGNORE)
                .startOffline()
                .subscribeOffline()
                .implicitSubscriptions(false)
                .listenerExecutor(executor)
                .credentials("deployer", "hunter2")
                .settings();

        assertThat(settings)
                .isEqualTo(new ClientSettings(
                        List.of(LOCAL, new ServerAddress("registry", 1)),
                        "shop",
                        "blue",
                        Map.of("zone", "z1"),
                        250,
                        true,
                        750,
                        true,
                        Lifetime.HEARTBEATS,
                        executor,
                        new ClientIdentity.Password("deployer", "hunter2"),
                        null,
                        true,
                        CiphertextPolicy.IGNORE,
                        true,
                        true,
                        false));
        assertThat(settings.toString()).contains("deployer").doesNotContain("hunter2");
    }

    @Test
    void invalidSettingsAreRefusedWithAReason() {
        assertThatThrownBy(() -> RosterClient.builder().build())
                .hasMessage("INVALID_ARGUMENT: servers: [] (expected: at least one)");
        assertThatThrownBy(() -> RosterClient.builder()
                        .servers("127.0.0.1:9848")
                        .timeout(Duration.ZERO)
                        .build())
                .hasMessage("INVALID_ARGUMENT: timeout: 0 ms (expected: > 0)");
        assertThatThrownBy(() -> RosterClient.builder()
                        .servers("127.0.0.1:9848")
                        .gracePeriod(Duration.ofMillis(-1))
                        .build())
                .hasMessage("INVALID_ARGUMENT: gracePeriod: -1 ms (expected: >= 0)");
        assertThatThrownBy(() -> RosterClient.builder().tls(Path.of("no", "such", "file.pem")))
                .isInstanceOf(RosterException.class)
                .hasMessageContaining("file.pem", "NoSuchFileException");
    }
}
