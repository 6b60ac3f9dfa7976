// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.common.collect.Maps;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.OverrideEdit;
import java.io.IOException;
import java.util.Map;

/** Edits the overrides of ephemeral instances in Nacos. Thread: any that may wait. */
record NacosOverrides(NacosHttp http) {

    void edit(ServiceName service, InstanceKey key, OverrideEdit edit) throws IOException {
        if (edit instanceof OverrideEdit.SetTraffic traffic) {
            http.change(
                    http.of("PATCH", "PUT"),
                    http.of("/v1/ns/instance", "/v3/admin/ns/instance/partial"),
                    NacosRequests.parameters(http, service),
                    "ip",
                    key.ip(),
                    "port",
                    key.port(),
                    "clusterName",
                    key.cluster(),
                    "enabled",
                    traffic.isEnabled(),
                    "weight",
                    traffic.weight());
        } else if (edit instanceof OverrideEdit.PutMetadata put) {
            editMetadata("PUT", service, key, put.entries());
        } else if (edit instanceof OverrideEdit.RemoveMetadata remove) {
            editMetadata("DELETE", service, key, Maps.asMap(remove.keys(), each -> ""));
        }
    }

    private void editMetadata(String method, ServiceName service, InstanceKey key, Map<String, String> entries)
            throws IOException {
        ArrayNode instances = NacosHttp.JSON.createArrayNode();
        instances.addObject().put("ip", key.ip()).put("port", key.port()).put("clusterName", key.cluster());
        http.change(
                method,
                http.of("/v1", "/v3/admin") + "/ns/instance/metadata/batch",
                NacosRequests.parameters(http, service),
                "instances",
                instances,
                "metadata",
                NacosHttp.json(entries));
    }
}
