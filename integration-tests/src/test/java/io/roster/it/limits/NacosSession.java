// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.Payload;
import java.util.List;

/** A team's client of the Nacos gRPC protocol. A request that fails throws {@link Team.RejectedException}. */
final class NacosSession {

    private final Team team;
    private final GrpcPort port;

    NacosSession(Team team) throws Exception {
        this.team = team;
        this.port = team.connect();
        GrpcPort.Started stream = team.start(
                port, "BiRequestStream/requestBiStream", NacosPayload.setup().toByteString());
        stream.onNext = push -> NacosRequests.acknowledge(stream, push);
        Team.first(stream);
    }

    void subscribe(String service, String clusters) throws Exception {
        request(
                "SubscribeServiceRequest",
                object().put("namespace", team.name())
                        .put("groupName", "DEFAULT_GROUP")
                        .put("serviceName", service)
                        .put("clusters", clusters)
                        .put("subscribe", true));
    }

    void listen(List<String> dataIds) throws Exception {
        ObjectNode body = object().put("listen", true);
        ArrayNode contexts = body.putArray("configListenContexts");
        for (String dataId : dataIds) {
            contexts.addObject()
                    .put("tenant", team.name())
                    .put("group", "G")
                    .put("dataId", dataId)
                    .put("md5", "");
        }
        request("ConfigBatchListenRequest", body);
    }

    /** Starts a fuzzy watch with a request of this type. */
    void watch(String type, String pattern) throws Exception {
        request(
                type,
                object().put("groupKeyPattern", team.name() + ">>G>>" + pattern).put("watchType", "WATCH"));
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private void request(String type, ObjectNode body) throws Exception {
        Payload.Builder request = NacosPayload.of(type, body).toBuilder();
        request.getMetadataBuilder().putHeaders("accessToken", team.token().secret());
        String response = NacosPayload.body(Payload.parseFrom(team.first(port, "Request/request", request.build())))
                .toString();
        if (!response.contains("\"success\":true")) {
            throw new Team.RejectedException(response);
        }
    }
}
