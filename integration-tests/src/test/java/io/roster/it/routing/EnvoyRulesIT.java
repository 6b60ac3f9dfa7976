// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DeltaDiscoveryRequest;
import io.roster.proto.xds.DeltaDiscoveryResponse;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.SocketAddress;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Each type of xDS response, in both variants of the protocol, passes the validation that Envoy's API module for Go
 * generates from its rules. So does the configuration in the manual.
 */
@Tag("routing")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EnvoyRulesIT {

    private static final List<String> TYPES = List.of(
            "listener.v3.Listener",
            "route.v3.RouteConfiguration",
            "cluster.v3.Cluster",
            "endpoint.v3.ClusterLoadAssignment");

    private static final ObjectMapper JSON = new ObjectMapper();

    private final JsonNode example = JSON.valueToTree(
            new Load(LoadSettings.builder().build()).loadFromString(HttpBalancerContract.example("yaml")));
    private final TestServer registry = TestServer.start();
    private final RosterClient client = registry.client().build();
    private final ManagedChannel channel = HealthServer.channel("127.0.0.1:" + registry.grpcPort());
    private ExternalProgram rules;

    @BeforeAll
    void start() {
        rules = ExternalProgram.start(List.of(OtherClient.program("envoy-rules")));
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        client.close();
        registry.close();
        if (rules != null) {
            rules.close();
        }
    }

    static Stream<Arguments> services() {
        return Stream.of(
                Arguments.of("missing", List.of()),
                Arguments.of("providers:com.example.Orders:1.0:", List.of(Instance.of("127.0.0.9", 65_535))),
                Arguments.of("port-0", List.of(Instance.of("127.0.0.9", 0), Instance.of("127.0.0.9", 1))),
                Arguments.of(
                        "spellings",
                        Stream.of(
                                        "127.0.0.09",
                                        "[::1]",
                                        "::1%lo",
                                        "::ffff:127.0.0.8",
                                        "fe80::1%lo",
                                        "localhost",
                                        "a..b")
                                .map(host -> Instance.of(host, 1))
                                .toList()),
                Arguments.of(
                        "weights",
                        List.of(
                                Instance.builder("127.0.0.9", 1).weight(0).build(),
                                Instance.builder("127.0.0.9", 2).weight(1e-9).build(),
                                Instance.builder("127.0.0.9", 3).weight(10_000).build())),
                Arguments.of(
                        "unhealthy",
                        List.of(Instance.builder("127.0.0.9", 1).healthy(false).build())),
                Arguments.of(
                        "large",
                        IntStream.rangeClosed(1, 5_000)
                                .mapToObj(port -> Instance.builder("127.0.0.9", port)
                                        .weight(10_000)
                                        .metadata(Map.of("zone", port % 100 == 0 ? "" : "\u534e\u4e1c"))
                                        .build())
                                .toList()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("services")
    void allResponsesAreValid(String service, List<Instance> instances) throws Exception {
        for (int from = 0; from < instances.size(); from += 1_000) {
            client.registerInstances(
                    ServiceName.of(service), instances.subList(from, Math.min(instances.size(), from + 1_000)));
        }

        for (String type : TYPES) {
            for (String name : List.of(service, "public/DEFAULT_GROUP/" + service)) {
                DiscoveryResponse full = full("type.googleapis.com/envoy.config." + type, name);
                DeltaDiscoveryResponse delta = delta(full.getTypeUrl(), name);

                assertThat(List.of(full.getResourcesCount(), delta.getResourcesCount()))
                        .containsOnly(1);
                assertThat(List.of(verdict(full), verdict(delta)))
                        .as("%s of %s", type, name)
                        .containsOnly("valid");
            }
        }
    }

    @Test
    void theExampleOfTheManualIsValid() throws IOException {
        assertThat(verdict("envoy.config.bootstrap.v3.Bootstrap json", JSON.writeValueAsBytes(example)))
                .isEqualTo("valid");
    }

    @Test
    void theRulesRejectAnAddressWithoutAPort() {
        assertThat(verdict(SocketAddress.newBuilder().setAddress("127.0.0.9").build()))
                .contains("PortSpecifier: value is required");
    }

    private DiscoveryResponse full(String type, String name) throws Exception {
        First<DiscoveryResponse> response = new First<>();
        StreamObserver<DiscoveryRequest> stream = stub().streamAggregatedResources(response);
        stream.onNext(DiscoveryRequest.newBuilder()
                .setTypeUrl(type)
                .addResourceNames(name)
                .build());
        return response.awaitAndEnd(stream);
    }

    private DeltaDiscoveryResponse delta(String type, String name) throws Exception {
        First<DeltaDiscoveryResponse> response = new First<>();
        StreamObserver<DeltaDiscoveryRequest> stream = stub().deltaAggregatedResources(response);
        stream.onNext(DeltaDiscoveryRequest.newBuilder()
                .setTypeUrl(type)
                .addResourceNamesSubscribe(name)
                .build());
        return response.awaitAndEnd(stream);
    }

    /** With the header of the example, which must do no harm while authentication is off. */
    private AggregatedDiscoveryServiceGrpc.AggregatedDiscoveryServiceStub stub() {
        JsonNode header = example.findValue("initial_metadata").get(0);
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of(header.get("key").asText(), Metadata.ASCII_STRING_MARSHALLER),
                header.get("value").asText());
        return AggregatedDiscoveryServiceGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private String verdict(Message message) {
        return verdict(message.getDescriptorForType().getFullName() + " proto", message.toByteArray());
    }

    private String verdict(String typeAndFormat, byte[] message) {
        return rules.ask(typeAndFormat + ' ' + Base64.getEncoder().encodeToString(message), "verdict: ");
    }

    /** The first message of a stream. */
    private static final class First<T> implements StreamObserver<T> {
        private final CompletableFuture<T> first = new CompletableFuture<>();

        T awaitAndEnd(StreamObserver<?> requests) throws Exception {
            T message = first.get(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
            requests.onCompleted();
            return message;
        }

        @Override
        public void onNext(T message) {
            first.complete(message);
        }

        @Override
        public void onError(Throwable failure) {
            first.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
