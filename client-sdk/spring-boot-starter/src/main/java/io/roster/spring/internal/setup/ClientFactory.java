// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.client.CiphertextPolicy;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.spring.RosterConnectionDetails;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;

/** Makes the two clients of an application: its bean, and that of the imports. Thread: any. */
public record ClientFactory(RosterProperties properties, String application, RosterConnectionDetails details) {

    public RosterClientBuilder forApplication() {
        return builder(properties.cache().path(), details::getSslBundle)
                .ciphertext(
                        switch (properties.config().ciphertext()) {
                            case DENY, FAIL -> CiphertextPolicy.DENY;
                            case WARN, IGNORE -> CiphertextPolicy.IGNORE;
                        });
    }

    /**
     * With its own cache: a read by the application must not save content that the import has rejected. The imports
     * check for ciphertext themselves, because only the final environment has the policy and shows which keys are used.
     *
     * @param renewed the bundle of the application's context once that exists, because only that one is reloaded
     */
    public RosterClient forImports(Supplier<@Nullable SslBundle> renewed) {
        boolean isIgnored = properties.config().ciphertext() == RosterProperties.CiphertextPolicy.IGNORE;
        return builder(properties.cache().path().resolve("imports"), renewed)
                .ciphertext(isIgnored ? CiphertextPolicy.IGNORE : CiphertextPolicy.LISTENER_DECIDES)
                .build();
    }

    private RosterClientBuilder builder(Path cacheDirectory, Supplier<@Nullable SslBundle> renewed) {
        if (details.getServers().isEmpty()) {
            throw new SetupException(
                    "the application cannot connect, because roster.server is not set",
                    "Set roster.server to the address of a server, such as 127.0.0.1:8848, or make the"
                            + " imports optional with optional:roster:NAME. To run without Roster, set"
                            + " roster.enabled=false.");
        }
        RosterClientBuilder client = RosterClient.builder()
                .servers(details.getServers().toArray(String[]::new))
                .app(application)
                .namespace(properties.namespace());
        if (properties.timeout() != null) {
            client.timeout(properties.timeout());
        }
        if (properties.gracePeriod() != null) {
            client.gracePeriod(properties.gracePeriod());
        }
        properties.labels().forEach(client::label);
        authenticate(client);
        encrypt(client, renewed);
        if (properties.cache().enabled()) {
            client.localCache(cacheDirectory).cacheSecrets(properties.cache().secrets());
        }
        return client;
    }

    /** The variable ROSTER_TOKEN_FILE may be set for the command line, so other credentials take precedence. */
    private void authenticate(RosterClientBuilder client) {
        String token = details.getToken();
        String user = details.getUser();
        Path tokenFile = details.getTokenFile();
        if (token != null) {
            client.token(token);
        } else if (user != null) {
            client.credentials(user, details.getPassword());
        } else if (tokenFile != null) {
            client.tokenFile(tokenFile);
        }
    }

    private void encrypt(RosterClientBuilder client, Supplier<@Nullable SslBundle> renewed) {
        PemBundleFiles files = details instanceof PropertiesConnectionDetails own ? own.bundleFiles() : null;
        if (files != null) {
            files.applyTo(client);
            return;
        }
        SslBundle first = details.getSslBundle();
        Path authorities = details.getTlsCa();
        if (first != null) {
            Supplier<SslManagerBundle> managers =
                    () -> Objects.requireNonNullElse(renewed.get(), first).getManagers();
            client.tls(
                    () -> managers.get().getKeyManagers(), () -> managers.get().getTrustManagers());
        } else if (authorities != null) {
            client.tls(authorities);
        }
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "clients of " + details.getServers();
    }
}
