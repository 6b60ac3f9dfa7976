// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.server.core.model.ServiceName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads all that a server stores for one row: the contents of its namespace, and the accounts, namespaces and quotas
 * that have this namespace in their names. Each field has a path, as in {@code config.app.type=yaml}.
 */
final class StoredState {

    /** Fields that record a change, or follow from time or from other fields. All others count, also new ones. */
    private static final Set<String> DERIVED = Set.of(
            "revision",
            "settingsRevision",
            "md5",
            "length",
            "id",
            "createTime",
            "modifyTime",
            "createUser",
            "createIp",
            "changedAtMs",
            "sinceMs",
            "healthyMs",
            "author",
            "address",
            "used",
            "instances",
            "parts");

    private final TableServer server;
    private final String namespace;
    private final Map<String, String> fields = new TreeMap<>();

    private StoredState(TableServer server, String namespace) {
        this.server = server;
        this.namespace = namespace;
    }

    static Map<String, String> read(TableServer server, String namespace) throws IOException {
        StoredState state = new StoredState(server, namespace);
        state.readServer();
        state.readServices();
        state.readDrains();
        state.readConfigs();
        return state.fields;
    }

    private void readServer() throws IOException {
        addOwn("namespace", "Operator/ListNamespaces", "namespaces", "id");
        addOwn("account", "Operator/ListPrincipals", "principals", "name");
        addOwn("role", "Operator/ListUserRoles", "roles", "name");
        for (JsonNode quota : server.call("Config/ListQuotas", "{}").path("quotas")) {
            if (quota.get("namespace").asText().equals(namespace)) {
                add("quota." + quota.path("group").asText("all"), quota);
            }
        }
        add("switch", server.get("/nacos/v1/ns/operator/switches"));
    }

    private void addOwn(String kind, String method, String list, String key) throws IOException {
        for (JsonNode each : server.call(method, "{}").path(list)) {
            String name = each.get(key).asText();
            if (name.contains(namespace)) {
                add(kind + '.' + name, each);
            }
        }
    }

    private void readServices() throws IOException {
        for (JsonNode summary : inNamespace("Registry/ListServices").path("services")) {
            String name = summary.at("/service/name").asText();
            // Only the Nacos API shows the settings of clusters.
            add(
                    "service." + name,
                    server.get("/nacos/v2/ns/service?namespaceId=" + namespace + "&serviceName=" + name)
                            .get("data"));
            boolean isChecked = server.isHealthChecked(new ServiceName(namespace, "DEFAULT_GROUP", name));
            fields.put("service." + name + ".healthCheck", Boolean.toString(isChecked));
            readInstances(name, "{'service':" + summary.get("service") + '}');
        }
    }

    private void readInstances(String service, String request) throws IOException {
        for (JsonNode claim : server.call("Operator/ListClaims", request).path("claims")) {
            add("instance." + service + '.' + claim.at("/instance/port"), claim.get("instance"));
        }
        for (JsonNode override : server.call("Operator/ListOverrides", request).path("overrides")) {
            String path = "override." + service + '.' + override.at("/instance/port");
            ObjectNode values = (ObjectNode) (override.has("withoutDrains") ? override.get("withoutDrains") : override);
            add(path, values.without(List.of("service", "instance")));
        }
        for (JsonNode listed : server.call("Registry/ListInstances", request).path("instances")) {
            if (listed.path("weight").asDouble(1) > 0) {
                fields.put("traffic." + service + '.' + listed.get("port"), "true");
            }
        }
    }

    private void readDrains() throws IOException {
        JsonNode drains = server.call("Drains/ListDrains", "{'scope':{'namespace':'" + namespace + "'}}");
        for (JsonNode drain : drains.path("drains")) {
            add("drain." + drain.findPath("zone").asText(), drain);
        }
        for (JsonNode drain : drains.path("singleDrains")) {
            add("drain." + drain.findPath("port"), drain);
        }
    }

    private void readConfigs() throws IOException {
        for (JsonNode config : inNamespace("Config/List").path("configs")) {
            String name = config.at("/key/dataId").asText();
            // Only the Nacos API shows all attributes.
            add(
                    "config." + name,
                    server.get("/nacos/v1/cs/configs?show=all&group=DEFAULT_GROUP&tenant=" + namespace + "&dataId="
                            + name));
        }
        // A gray version can exist without a stable one.
        String key = "'key':{'namespace':'" + namespace + "','dataId':'app'}";
        for (JsonNode gray : server.call("Config/History", '{' + key + '}').path("grays")) {
            String name = gray.get("gray").asText();
            add("gray." + name, gray);
            add("gray." + name, server.call("Config/Get", '{' + key + ",'gray':'" + name + "'}"));
        }
        for (JsonNode rollout : inNamespace("Config/ListRollouts").path("rollouts")) {
            ObjectNode details = (ObjectNode) server.call("Config/GetRollout", "{'key':" + rollout.get("key") + '}');
            add("rollout", details.without(List.of("reason", "codedReason")));
        }
    }

    private JsonNode inNamespace(String method) throws IOException {
        return server.call(method, "{'namespace':'" + namespace + "'}");
    }

    private void add(String path, JsonNode value) {
        if (value.isObject()) {
            value.properties().stream()
                    .filter(field -> !DERIVED.contains(field.getKey()))
                    .forEach(field -> add(path + '.' + field.getKey(), field.getValue()));
        } else if (!value.isNull() && !text(value).isEmpty()) {
            fields.put(path, text(value));
        }
    }

    /** A list is one field. Commas separate its elements, and colons their values. */
    private static String text(JsonNode value) {
        if (value.isValueNode()) {
            return value.asText();
        }
        return value.valueStream().map(StoredState::text).collect(Collectors.joining(value.isArray() ? "," : ":"));
    }
}
