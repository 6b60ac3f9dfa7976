// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceName;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/** Keeps the application registered while its web server runs: Spring starts this last and stops it first. */
final class OwnInstance implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(OwnInstance.class);

    /** Whatever the timeout of the client is: a supervisor may kill an application that takes long to stop. */
    private static final long MAX_STOP_WAIT_S = 5;

    private final RosterClient client;
    private final String group;
    private final RosterProperties.Own properties;
    private final Environment environment;
    private volatile @Nullable Registered registered;

    private record Registered(ServiceName service, Instance instance) {}

    OwnInstance(RosterClient client, RosterProperties properties, Environment environment) {
        this.client = client;
        this.group = properties.group();
        this.properties = properties.instance();
        this.environment = environment;
    }

    @Override
    public void start() {
        Integer port = properties.port() == null
                ? environment.getProperty("local.server.port", Integer.class)
                : properties.port();
        if (!properties.register() || port == null) {
            return;
        }
        Registered own = new Registered(ServiceName.of(group, name()), instance(port));
        try {
            client.registerInstance(own.service(), own.instance());
            log.info(
                    "registered {} at {} port {}", own.service(), own.instance().ip(), port);
        } catch (RosterException failure) {
            if (failure.code() != RosterException.Code.TIMEOUT) {
                throw failure;
            }
            log.warn("{} is registered as soon as a server answers: {}", own.service(), failure.getMessage());
        }
        registered = own;
    }

    private String name() {
        String name = properties.service() == null
                ? RosterProperties.application(Binder.get(environment))
                : properties.service();
        if (name.isEmpty()) {
            throw new IllegalStateException(
                    "the application has no name (expected: spring.application.name, or roster.instance.register=false)");
        }
        return name;
    }

    private Instance instance(int port) {
        Map<String, String> metadata = new HashMap<>(properties.metadata());
        boolean hasCertificate = environment.containsProperty("server.ssl.bundle")
                || environment.containsProperty("server.ssl.key-store")
                || environment.containsProperty("server.ssl.certificate");
        if (hasCertificate && environment.getProperty("server.ssl.enabled", Boolean.class, true)) {
            metadata.putIfAbsent(RosterDiscoveryClient.SECURE, "true");
        }
        return Instance.builder(ip(), port)
                .cluster(properties.cluster())
                .weight(properties.weight())
                .metadata(metadata)
                .build();
    }

    private String ip() {
        if (properties.ip() != null) {
            return properties.ip();
        }
        String bound = environment.getProperty("server.address", "::");
        return bound.equals("::") || bound.equals("0.0.0.0") ? Instance.ownAddress() : bound;
    }

    @Override
    public void stop() {
        Registered own = registered;
        if (own == null) {
            return;
        }
        registered = null;
        try {
            boolean isConnected = client.serverStatus().state() == ServerStatus.State.CONNECTED;
            CompletableFuture<Void> removal = client.deregisterInstanceAsync(own.service(), own.instance());
            if (isConnected) {
                removal.get(MAX_STOP_WAIT_S, TimeUnit.SECONDS);
                // Callers get the new list within milliseconds, but may have chosen this instance just before.
                Thread.sleep(properties.stopDelay().toMillis());
            }
        } catch (ExecutionException | TimeoutException failure) {
            log.warn("{} stays listed for its grace period: {}", own.service(), failure.toString());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return registered != null;
    }
}
