// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.loop.EventLoop;
import io.roster.server.protocol.nacos.model.JsonReader;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asks a client for a report about itself: its version, its directories and, on request, a configuration as it has it. Confined
 * to the session's loop.
 */
final class ClientReports {

    private static final long TIMEOUT_MS = 1_000;

    private final EventLoop loop;
    private final GrpcOutboundStream out;
    private final Supplier<String> requestIds;

    /** The expected answers by the ids of the requests. */
    private final Map<String, CompletableFuture<Map<String, String>>> expected = new HashMap<>();

    ClientReports(EventLoop loop, GrpcOutboundStream out, Supplier<String> requestIds) {
        this.loop = loop;
        this.out = out;
        this.requestIds = requestIds;
    }

    /** The answer of a client. Does not change after {@link #read}. */
    static final class Report {

        static final String TYPE = "ClientConfigMetricResponse";

        private String requestId = "";
        private final Map<String, String> values = new HashMap<>();

        static Report read(byte[] utf8) throws IOException {
            Report report = new Report();
            JsonReader.read(utf8, (name, json) -> {
                switch (name) {
                    case "requestId" -> report.requestId = json.text();
                    case "metrics" -> json.object((id, value) -> report.values.put(id, value.anything()));
                    default -> json.skip();
                }
            });
            return report;
        }
    }

    /**
     * Asks the client.
     *
     * @param config the configuration, spelled as the client does; empty for none
     * @param answer receives the report by an id that the client has chosen; nothing if it does not answer within a second
     */
    void ask(String config, CompletableFuture<Map<String, String>> answer) {
        String requestId = requestIds.get();
        expected.put(requestId, answer);
        out.send(Payloads.request("ClientConfigMetricRequest", "config", requestId, json -> {
            json.writeArrayFieldStart("metricsKeys");
            if (!config.isEmpty()) {
                for (String type : new String[] {"cacheData", "snapshotData"}) {
                    json.writeStartObject();
                    json.writeStringField("type", type);
                    json.writeStringField("key", config);
                    json.writeEndObject();
                }
            }
            json.writeEndArray();
        }));
        loop.after(TIMEOUT_MS, () -> answered(requestId, Map.of()));
    }

    void onReport(Report report) {
        answered(report.requestId, report.values);
    }

    private void answered(String requestId, Map<String, String> values) {
        CompletableFuture<Map<String, String>> answer = expected.remove(requestId);
        if (answer != null) {
            answer.complete(values);
        }
    }
}
