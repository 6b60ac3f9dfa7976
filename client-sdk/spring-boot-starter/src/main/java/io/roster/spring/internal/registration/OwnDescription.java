// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import io.roster.client.Instance;
import io.roster.client.ServiceName;
import io.roster.spring.internal.discovery.Instances;
import io.roster.spring.internal.setup.RosterProperties;
import io.roster.spring.internal.setup.SetupException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The name, address and metadata with which this application registers. Thread: any. */
public final class OwnDescription {

    private final String namespace;
    private final String group;
    private final RosterProperties.Own properties;
    private final Environment environment;
    private final Map<String, String> metadata;
    private @Nullable String ip;

    public OwnDescription(RosterProperties properties, Environment environment) {
        this.namespace = properties.namespace();
        this.group = properties.group();
        this.properties = properties.instance();
        this.environment = environment;
        this.metadata = new ConcurrentHashMap<>(properties.instance().metadata());
        if (hasTls(environment, "server.ssl")) {
            metadata.putIfAbsent(Instances.SECURE, "true");
        }
    }

    static boolean hasTls(Environment environment, String prefix) {
        return Stream.of(".bundle", ".key-store", ".certificate")
                        .anyMatch(name -> environment.containsProperty(prefix + name))
                && environment.getProperty(prefix + ".enabled", Boolean.class, true);
    }

    static Optional<String> boundAddress(Environment environment, String property) {
        return Optional.ofNullable(environment.getProperty(property))
                .filter(address -> !address.equals("::") && !address.equals("0.0.0.0"));
    }

    /** Empty if the application has none. */
    String name() {
        return properties.service() == null
                ? RosterProperties.application(Binder.get(environment))
                : properties.service();
    }

    String namespace() {
        return namespace;
    }

    ServiceName service() {
        if (name().isEmpty()) {
            throw new SetupException(
                    "the application has no name, so it cannot register",
                    "Set spring.application.name. If the application should not register, set"
                            + " roster.instance.register=false.");
        }
        return ServiceName.of(group, name());
    }

    /** Null without a running web server, unless a property sets it. */
    @Nullable
    Integer port() {
        return properties.port() == null
                ? environment.getProperty("local.server.port", Integer.class)
                : properties.port();
    }

    synchronized String ip() {
        if (ip == null) {
            ip = chooseIp();
        }
        return ip;
    }

    String cluster() {
        return properties.cluster();
    }

    /** The application may change this map before it registers. */
    Map<String, String> metadata() {
        return metadata;
    }

    Instance instance(int port, ActuatorLocation actuator) {
        return Instance.builder(ip(), port)
                .cluster(cluster())
                .weight(properties.weight())
                .metadata(actuator.addTo(metadata, ip(), port))
                .build();
    }

    private String chooseIp() {
        if (properties.ip() != null) {
            return properties.ip();
        }
        if (properties.networkInterface() != null
                && !properties.networkInterface().isEmpty()) {
            return NetworkChoice.addressOf(properties.networkInterface());
        }
        return boundAddress(environment, "server.address")
                .orElseGet(() -> NetworkChoice.of(Binder.get(environment)).address());
    }
}
