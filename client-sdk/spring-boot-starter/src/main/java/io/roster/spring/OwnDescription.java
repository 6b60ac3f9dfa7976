// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Instance;
import io.roster.client.ServiceName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The name, address and metadata with which this application registers. Thread: any. */
final class OwnDescription {

    /** The key of the metadata that says that an instance speaks HTTPS; Spring Cloud Alibaba uses it, too. */
    static final String SECURE = "secure";

    private final String namespace;
    private final String group;
    private final RosterProperties.Own properties;
    private final Environment environment;
    private final Map<String, String> metadata;
    private @Nullable String ip;

    OwnDescription(RosterProperties properties, Environment environment) {
        this.namespace = properties.namespace();
        this.group = properties.group();
        this.properties = properties.instance();
        this.environment = environment;
        this.metadata = new ConcurrentHashMap<>(properties.instance().metadata());
        boolean hasCertificate = environment.containsProperty("server.ssl.bundle")
                || environment.containsProperty("server.ssl.key-store")
                || environment.containsProperty("server.ssl.certificate");
        if (hasCertificate && environment.getProperty("server.ssl.enabled", Boolean.class, true)) {
            metadata.putIfAbsent(SECURE, "true");
        }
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

    Instance instance(int port) {
        return Instance.builder(ip(), port)
                .cluster(cluster())
                .weight(properties.weight())
                .metadata(management())
                .metadata(metadata)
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
        return boundAddress("server.address")
                .orElseGet(() -> NetworkChoice.of(Binder.get(environment)).address());
    }

    private Optional<String> boundAddress(String property) {
        return Optional.ofNullable(environment.getProperty(property))
                .filter(address -> !address.equals("::") && !address.equals("0.0.0.0"));
    }

    /** Where the actuator is, if it has its own port. */
    private Map<String, String> management() {
        Map<String, String> entries = new HashMap<>();
        String port = environment.getProperty("local.management.port");
        if (port != null && !port.equals(environment.getProperty("local.server.port"))) {
            String path = environment.getProperty("management.server.base-path", "")
                    + environment.getProperty("management.endpoints.web.base-path", "/actuator");
            entries.put("management.port", port);
            entries.put("management.context-path", path.replace("//", "/"));
            boundAddress("management.server.address").ifPresent(address -> entries.put("management.address", address));
        }
        return entries;
    }
}
