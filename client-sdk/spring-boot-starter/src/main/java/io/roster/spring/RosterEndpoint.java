// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.InstanceList;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceName;
import io.roster.spring.internal.imports.ImportedConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * Shows the connection, the imports and the subscriptions. It returns only maps and lists, which every version of
 * Jackson writes alike, also in a native image. Thread: any.
 */
@Endpoint(id = "roster")
final class RosterEndpoint {

    private final ClientState state;

    RosterEndpoint(ClientState state) {
        this.state = state;
    }

    @ReadOperation
    public Map<String, Object> roster() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("server", server(state.client().serverStatus()));
        all.put(
                "imports",
                state.imports().stream().map(RosterEndpoint::imported).toList());
        all.put(
                "subscriptions",
                state.subscriptions().entrySet().stream()
                        .map(each -> subscription(each.getKey(), each.getValue()))
                        .toList());
        return all;
    }

    private static Map<String, Object> server(ServerStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("state", status.state().name());
        Optional.ofNullable(status.address()).ifPresent(address -> fields.put("address", address));
        Optional.ofNullable(status.clientId()).ifPresent(id -> fields.put("clientId", id));
        Optional.ofNullable(status.lastError()).ifPresent(error -> fields.put("lastError", error));
        return fields;
    }

    private static Map<String, Object> imported(ImportedConfig.Status status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", status.name());
        fields.put("connected", status.isConnected());
        fields.put("read", status.isRead());
        fields.put("revision", status.revision());
        fields.put("canary", status.isCanary());
        fields.put("needsRestart", status.restartProperties());
        fields.put("overridden", new TreeMap<>(status.overriddenProperties()));
        fields.put("ciphertext", status.sealedProperties());
        status.rejection().ifPresent(reason -> fields.put("rejection", reason));
        status.cacheAge().ifPresent(age -> fields.put("cacheAgeSeconds", age.toSeconds()));
        return fields;
    }

    private static Map<String, Object> subscription(ServiceName service, Optional<InstanceList> known) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("service", service.toString());
        known.ifPresent(list -> {
            fields.put("instances", list.size());
            fields.put("selectable", list.select(true).size());
            fields.put("stale", list.isStale());
            list.cacheAge().ifPresent(age -> fields.put("cacheAgeSeconds", age.toSeconds()));
        });
        return fields;
    }
}
