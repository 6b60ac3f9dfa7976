// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.ServiceName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties that begin with {@code roster}.
 *
 * @param server the addresses of the servers
 * @param group that of this application's service, of those that it calls, and of its configurations
 */
record RosterProperties(
        @DefaultValue List<String> server,
        @DefaultValue("public") String namespace,
        @DefaultValue(ServiceName.DEFAULT_GROUP) String group,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("5s") Duration gracePeriod,
        @Nullable String user,
        @DefaultValue("") String password,
        @Nullable String token,
        @Nullable String tlsCa,
        @DefaultValue Map<String, String> labels,
        @DefaultValue Own instance) {

    /**
     * Those that begin with {@code roster.instance}. Kubernetes sets {@code ROSTER_PORT} to a URL, so no property may have that name.
     *
     * @param service the name under which it registers; by default {@code spring.application.name}
     * @param stopDelay how long it still answers after it has deregistered
     */
    record Own(
            @DefaultValue("true") boolean register,
            @Nullable String service,
            @Nullable String ip,
            @Nullable Integer port,
            @DefaultValue("DEFAULT") String cluster,
            @DefaultValue("1") double weight,
            @DefaultValue Map<String, String> metadata,
            @DefaultValue("1s") Duration stopDelay) {}

    static RosterProperties of(Binder binder) {
        return binder.bindOrCreate("roster", RosterProperties.class);
    }

    static String application(Binder binder) {
        return binder.bind("spring.application.name", String.class).orElse("");
    }

    RosterClient connect(String application) {
        if (server.isEmpty()) {
            throw new IllegalStateException("roster.server is not set (expected: an address, such as 127.0.0.1:8848)");
        }
        RosterClientBuilder client = RosterClient.builder()
                .servers(server.toArray(String[]::new))
                .app(application)
                .namespace(namespace)
                .timeout(timeout)
                .gracePeriod(gracePeriod);
        labels.forEach(client::label);
        if (user != null) {
            client.credentials(user, password);
        }
        if (token != null) {
            client.token(token);
        }
        if (tlsCa != null) {
            client.tls(Path.of(tlsCa));
        }
        return client.build();
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "roster.server=" + server;
    }
}
