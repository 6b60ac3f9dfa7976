// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.Buf;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.TestServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command-line gRPC client with server reflection, against the real jar with default settings. */
@Tag("server")
class GrpcurlIT {

    private static final String REGISTRY = "roster.v1.Registry/";
    private static final String OPERATOR = "roster.v1.Operator/";

    private static TestServer server;
    private static Buf buf;

    @BeforeAll
    static void start() {
        server = TestServer.start();
        buf = new Buf(server.grpcPort());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void aRegistrationReachesAWatchAsADiff() throws Exception {
        try (Buf.Stream watch = buf.stream(REGISTRY + "Watch", "{\"service\":{\"name\":\"orders\"}}")) {
            assertThat(watch.next().has("snapshot")).isTrue();
            Buf.Result registered = buf.call(
                    REGISTRY + "RegisterInstance",
                    "{\"service\":{\"name\":\"orders\"},\"instance\":{\"ip\":\"10.0.0.1\",\"port\":8080}}");
            assertThat(registered.json().get("clientId").asText()).isEqualTo("10.0.0.1:8080#true");
            JsonNode diff = watch.next().get("diff");
            assertThat(diff.at("/upserted/0/ip").asText()).isEqualTo("10.0.0.1");
            assertThat(diff.get("toRevision").asLong())
                    .isEqualTo(registered.json().get("revision").asLong());
        }
    }

    @Test
    void anInvalidPortIsRejectedAsInvalidArgument() throws Exception {
        Buf.Result refused = buf.call(
                REGISTRY + "RegisterInstance",
                "{\"service\":{\"name\":\"bad\"},\"instance\":{\"ip\":\"10.0.0.1\",\"port\":70000}}");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.error()).contains("invalid_argument", "instance.port: 70000 (expected: 0 to 65535)");
    }

    @Test
    void aHeartbeatForAnUnknownInstanceIsNotFound() throws Exception {
        Buf.Result refused = buf.call(
                REGISTRY + "Heartbeat",
                "{\"service\":{\"name\":\"unknown\"},\"instance\":{\"ip\":\"10.0.0.1\",\"port\":1}}");
        assertThat(refused.error()).contains("not_found", "not registered, register again");
    }

    @Test
    void anOverrideHidesAnInstanceUntilItIsRemoved() throws Exception {
        String instance = "{\"service\":{\"name\":\"ops\"},\"instance\":{\"ip\":\"10.0.0.9\",\"port\":9}";
        buf.call(REGISTRY + "RegisterInstance", instance + "}");
        buf.call(OPERATOR + "SetOverride", instance + ",\"enabled\":false}");
        assertThat(list("ops").path("instances")).isEmpty();
        JsonNode claims = buf.call(OPERATOR + "ListClaims", "{\"service\":{\"name\":\"ops\"}}")
                .json();
        assertThat(claims.at("/claims/0/override/enabled").asBoolean(true)).isFalse();
        buf.call(OPERATOR + "RemoveOverride", instance + "}");
        assertThat(list("ops").path("instances")).hasSize(1);
    }

    @Test
    void theStandardHealthServiceAnswers() throws Exception {
        for (String service : new String[] {"", "roster.v1.Registry"}) {
            JsonNode health = buf.call("grpc.health.v1.Health/Check", "{\"service\":\"" + service + "\"}")
                    .json();
            assertThat(health.get("status").asText()).isEqualTo("SERVING");
        }
    }

    @Test
    void channelzShowsTheServer() throws Exception {
        JsonNode servers =
                buf.call("grpc.channelz.v1.Channelz/GetServers", "{}").json();
        assertThat(servers.path("server")).isNotEmpty();
    }

    private static JsonNode list(String service) throws Exception {
        return buf.call(REGISTRY + "ListInstances", "{\"service\":{\"name\":\"" + service + "\"}}")
                .json();
    }

    @Test
    void grpcurlItselfListsDescribesAndCalls() throws Exception {
        assertThat(grpcurl("{}", "list")).contains("roster.v1.Registry");
        assertThat(grpcurl("{}", "describe", "roster.v1.Registry")).containsPattern("// .+\n *rpc RegisterInstance");
        String service = "{\"service\":{\"name\":\"by-grpcurl\"}";

        assertThat(grpcurl(service + ",\"instance\":{\"ip\":\"10.0.0.1\",\"port\":80}}", REGISTRY + "RegisterInstance"))
                .contains("revision");
        assertThat(grpcurl(service + '}', REGISTRY + "ListInstances")).contains("10.0.0.1");
        assertThat(grpcurl(service + '}', REGISTRY + "RegisterInstance")).contains("InvalidArgument", "instance");
    }

    private static String grpcurl(String request, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                OtherClient.program("grpcurl"),
                "-plaintext",
                "-connect-timeout",
                "60",
                "-d",
                request,
                "127.0.0.1:" + server.grpcPort()));
        command.addAll(List.of(words));
        try (ExternalProgram program = ExternalProgram.start(command)) {
            assertThat(program.awaitEnd(Timeouts.PROCESS)).isTrue();
            return String.join("\n", program.output());
        }
    }
}
