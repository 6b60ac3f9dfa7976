// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import io.roster.spring.internal.discovery.Instances;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** Tells monitoring tools and Roster's health check where this application serves Actuator. Thread: any. */
final class ActuatorLocation {

    private static final Logger log = LoggerFactory.getLogger(ActuatorLocation.class);

    private static final String DEFAULT_PATH = "/actuator";
    private static final String CHECK = "roster.check";
    private static final String PORT = "management.port";

    /** The scheme, the path, and the query with the options, of an HTTP check that names no port. */
    private static final Pattern HTTP_CHECK =
            Pattern.compile("(?i)(?!.*(?<!\\\\);\\s*port\\s*=)\\s*(https?):(/[^;?]*)(.*)");

    private final ApplicationContext context;
    private final Environment environment;

    ActuatorLocation(ApplicationContext context) {
        this.context = context;
        this.environment = context.getEnvironment();
    }

    /** Returns the metadata with the keys that Spring Boot Admin defines, and with a check that reaches Actuator. */
    Map<String, String> addTo(Map<String, String> declared, String ip, int port) {
        String actuatorPort = environment.getProperty("local.management.port");
        if (actuatorPort == null) {
            return declared;
        }
        Map<String, String> metadata = new HashMap<>(declared);
        Optional<String> address = OwnDescription.boundAddress(environment, "management.server.address");
        if (hasOwnPort()) {
            metadata.putIfAbsent(PORT, actuatorPort);
            address.ifPresent(bound -> metadata.putIfAbsent("management.address", bound));
            if (isSecure() != Boolean.parseBoolean(declared.get(Instances.SECURE))) {
                metadata.putIfAbsent("management.scheme", scheme());
            }
        }
        if (hasOwnPort() || !path().equals(DEFAULT_PATH)) {
            metadata.putIfAbsent("management.context-path", path().isEmpty() ? "/" : path());
        }

        Matcher check = HTTP_CHECK.matcher(declared.getOrDefault(CHECK, ""));
        Optional<String> target = check.matches()
                ? endpoint(check.group(2)).map(endpoint -> ':' + path() + endpoint + check.group(3))
                : Optional.empty();
        if (target.isPresent() && hasOwnPort()) {
            metadata.put(CHECK, scheme() + target.get() + ";port=" + metadata.get(PORT));
            address.filter(bound -> !bound.equals(ip))
                    .ifPresent(bound -> log.warn(
                            "Roster's health check goes to {}, but Actuator listens only on {}. If the check fails, remove"
                                    + " management.server.address.",
                            ip,
                            bound));
        } else if (target.isPresent() && actuatorPort.equals(Integer.toString(port))) {
            // Another registered port may be that of a proxy, with its own scheme and paths.
            metadata.put(CHECK, (isSecure() ? "https" : check.group(1)) + target.get());
        }
        return metadata;
    }

    private boolean hasOwnPort() {
        return !property("local.management.port").equals(property("local.server.port"));
    }

    /** The management server inherits the application's TLS settings unless it has its own. */
    private boolean isSecure() {
        boolean inherited = OwnDescription.hasTls(environment, "server.ssl");
        if (!hasOwnPort()) {
            return inherited;
        }
        return OwnDescription.hasTls(environment, "management.server.ssl")
                || environment.getProperty("management.server.ssl.enabled", Boolean.class, inherited);
    }

    private String scheme() {
        return isSecure() ? "https" : "http";
    }

    /** The whole path before the name of an endpoint. */
    private String path() {
        if (hasOwnPort()) {
            return join(property("management.server.base-path"), basePath());
        }
        return context.containsBean("servletContext")
                ? join(property("server.servlet.context-path"), property("spring.mvc.servlet.path"), basePath())
                : join(property("spring.webflux.base-path"), basePath());
    }

    private String basePath() {
        return join(environment.getProperty("management.endpoints.web.base-path", DEFAULT_PATH));
    }

    /** The part of a path below Actuator's. If Actuator is at the root, only its health endpoint can be recognized. */
    private Optional<String> endpoint(String checked) {
        return Stream.of(path(), basePath(), DEFAULT_PATH)
                .filter(prefix -> (checked + '/').startsWith(prefix.isEmpty() ? "/health/" : prefix + '/'))
                .findFirst()
                .map(prefix -> checked.substring(prefix.length()));
    }

    private String property(String name) {
        return environment.getProperty(name, "").strip();
    }

    /** The result has no slash at its end, so the root is empty. */
    private static String join(String... paths) {
        return ('/' + String.join("/", paths)).replaceAll("/+(?=/|$)", "");
    }
}
