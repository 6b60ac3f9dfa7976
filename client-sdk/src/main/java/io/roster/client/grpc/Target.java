// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.roster.client.ServiceName;
import io.roster.client.View;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the target of a channel asks for.
 *
 * @param preferredCluster empty if no cluster is preferred
 */
record Target(ServiceName service, View view, String preferredCluster) {
    private static final List<String> PARAMETERS = List.of("namespace", "group", "cluster", "prefer", "healthy");

    // These are followed by a key.
    private static final String METADATA = "metadata.";
    private static final String PREFER_METADATA = "prefer-metadata.";

    /**
     * Reads a target.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static Target of(URI uri) {
        String path = uri.getPath();
        if (uri.getRawAuthority() != null || path == null || path.length() < 2 || path.indexOf('/', 1) > 0) {
            throw new IllegalArgumentException(uri + " (expected: roster:///SERVICE)");
        }
        Map<String, String> parameters = parameters(uri);
        String healthy = parameters.getOrDefault("healthy", "true");
        if (!healthy.equals("true") && !healthy.equals("false")) {
            throw new IllegalArgumentException(uri + ": healthy=" + healthy + " (expected: true or false)");
        }
        String group = parameters.getOrDefault("group", ServiceName.DEFAULT_GROUP);
        String name = path.substring(1);
        String namespace = parameters.get("namespace");
        return new Target(
                namespace == null ? ServiceName.of(group, name) : ServiceName.of(namespace, group, name),
                view(uri, parameters, healthy.equals("true")),
                parameters.getOrDefault("prefer", ""));
    }

    private static View view(URI uri, Map<String, String> parameters, boolean isHealthyOnly) {
        String clusters = parameters.getOrDefault("cluster", "");
        View view = new View(clusters.isEmpty() ? List.of() : List.of(clusters.split(",", -1)), isHealthyOnly);
        Map<String, String> required = entries(parameters, METADATA);
        Map<String, String> preferred = entries(parameters, PREFER_METADATA);
        if (!required.isEmpty() && !preferred.isEmpty()) {
            throw new IllegalArgumentException(
                    uri + " (expected: either " + METADATA + "KEY or " + PREFER_METADATA + "KEY)");
        }
        return preferred.isEmpty() ? view.withMetadata(required) : view.withPreferredMetadata(preferred);
    }

    private static Map<String, String> entries(Map<String, String> parameters, String prefix) {
        return parameters.entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .collect(Collectors.toMap(each -> each.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    private static boolean isKnown(String name) {
        return PARAMETERS.contains(name)
                || Stream.of(METADATA, PREFER_METADATA)
                        .anyMatch(prefix -> name.startsWith(prefix) && !name.equals(prefix));
    }

    private static Map<String, String> parameters(URI uri) {
        Map<String, String> parameters = new HashMap<>();
        String query = uri.getRawQuery();
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            String name = equals < 0 ? parameter : parameter.substring(0, equals);
            if (equals < 0 || !isKnown(name)) {
                throw new IllegalArgumentException(uri + ": " + parameter + " (expected: NAME=VALUE with one of "
                        + PARAMETERS + ", " + METADATA + "KEY or " + PREFER_METADATA + "KEY)");
            }
            String value = parameter.substring(equals + 1);
            if (PARAMETERS.contains(name)) {
                parameters.put(name, URLDecoder.decode(value, StandardCharsets.UTF_8));
            } else if (parameters.put(decodeMetadata(name), decodeMetadata(value)) != null) {
                throw new IllegalArgumentException(uri + ": " + parameter + " (expected: one value for each key)");
            }
        }
        return parameters;
    }

    /** A plus sign is no space here, because versions such as 1.0+b1 have one. */
    private static String decodeMetadata(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
