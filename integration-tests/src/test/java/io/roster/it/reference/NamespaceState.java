// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What each server holds for a namespace, and all that its consumers have received. The latter reveals a change that was
 * undone in the meantime.
 *
 * @param facts values by a name such as {@code overrides on server 1}
 */
record NamespaceState(Map<String, List<?>> facts) {

    /** Fields of a service that belong to one run of a server or repeat its list. All others count as settings. */
    private static final List<String> NO_SETTINGS =
            List.of("epoch", "revision", "digest", "instances", "healthyInstances", "clusters");

    static NamespaceState of(Namespace namespace, Servers servers) {
        Map<String, List<?>> facts = new HashMap<>();
        for (int server : servers.running()) {
            stored(namespace.name(), servers.api(server))
                    .forEach((name, value) -> facts.put(name + " on server " + server, value));
        }
        for (Application each : namespace.applications()) {
            for (String service : ApplicationProgram.SERVICES) {
                facts.put("received lists of " + service + " in " + each, each.lists(service));
            }
            facts.put("received configurations in " + each, each.configs());
        }
        facts.put("failed calls", namespace.failedCalls());
        return new NamespaceState(facts);
    }

    /** What one server holds. */
    static Map<String, List<JsonNode>> stored(String namespace, Api server) {
        String scope = "{namespace: '%s'}".formatted(namespace);
        List<JsonNode> services = server.list("Registry/ListServices", scope, "services");
        Map<String, List<JsonNode>> facts = new HashMap<>();
        for (JsonNode service : services) {
            String name = service.at("/service/group").asText()
                    + '/'
                    + service.at("/service/name").asText();
            String request = "{service: %s}".formatted(service.path("service"));
            facts.put("instances of " + name, server.list("Registry/ListInstances", request, "instances"));
            facts.put("settings of " + name, List.of(((ObjectNode) service).remove(NO_SETTINGS)));
        }
        facts.put(
                "overrides",
                only(namespace, "/service/namespace", server.list("Operator/ListOverrides", "{}", "overrides")));
        facts.put("drains", server.list("Drains/ListDrains", "{scope: " + scope + '}', "drains"));
        facts.put("quotas", only(namespace, "/namespace", server.list("Config/ListQuotas", "{}", "quotas")));
        facts.put("namespace", only(namespace, "/id", server.list("Operator/ListNamespaces", "{}", "namespaces")));
        facts.put("configurations", server.list("Config/List", scope, "configs"));
        String config = "{key: {namespace: '%s', dataId: '%s'}}".formatted(namespace, ApplicationProgram.CONFIG);
        facts.put("gray versions", server.list("Config/History", config, "grays"));
        facts.put("rollouts", server.list("Config/ListRollouts", scope, "rollouts"));
        return facts;
    }

    /** What operators have set on one server, except the content that {@link Namespace#restore} publishes again. */
    static NamespaceState setByOperators(String namespace, Api server) {
        Map<String, List<?>> facts = new HashMap<>();
        stored(namespace, server).forEach((name, values) -> {
            List<JsonNode> lasting = values.stream()
                    .flatMap(value -> lasting(name, (ObjectNode) value))
                    .toList();
            if (!lasting.isEmpty()) {
                facts.put(name, lasting);
            }
        });
        return new NamespaceState(facts);
    }

    /** The part of a fact that does not come and go with applications and their content. */
    private static Stream<JsonNode> lasting(String name, ObjectNode value) {
        if (name.startsWith("instances of ")) {
            return value.path("ephemeral").asBoolean(true) ? Stream.empty() : Stream.of(value);
        }
        if (name.startsWith("settings of ")) {
            value.retain("protectionThreshold", "declaration");
            return value.isEmpty() ? Stream.empty() : Stream.of(value);
        }
        // Each server has its own figures of a running rollout.
        boolean isKeyEnough = name.equals("configurations") || name.equals("rollouts");
        return Stream.of(isKeyEnough ? value.retain("key") : value);
    }

    /** One entry for each fact that differs, which begins with its name. */
    List<String> changesSince(NamespaceState before) {
        return Stream.concat(facts.keySet().stream(), before.facts.keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !Objects.equals(before.facts.get(name), facts.get(name)))
                .map(name -> "%s%n  before: %s%n  now:    %s".formatted(name, before.facts.get(name), facts.get(name)))
                .toList();
    }

    private static List<JsonNode> only(String namespace, String pointer, List<JsonNode> all) {
        return all.stream()
                .filter(each -> each.at(pointer).asText().equals(namespace))
                .toList();
    }
}
