// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListDiscoveryClientsRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.DeltaDiscoveryRequest;
import io.roster.proto.xds.DeltaDiscoveryResponse;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.HealthStatus;
import io.roster.proto.xds.Listener;
import io.roster.proto.xds.LocalityLbEndpoints;
import io.roster.proto.xds.Node;
import io.roster.proto.xds.Resource;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The xDS protocol, message by message. Stock gRPC clients use it in {@code XdsIT}. */
class DiscoveryTest {

    private static final String PREFIX = "type.googleapis.com/envoy.config.";
    private static final String LISTENERS = PREFIX + "listener.v3.Listener";
    private static final String CLUSTERS = PREFIX + "cluster.v3.Cluster";
    private static final String ENDPOINTS = PREFIX + "endpoint.v3.ClusterLoadAssignment";
    private static final Node NODE = Node.newBuilder().setId("node-1").build();

    private final SecuredServer server;
    private final ReceivedStream<DiscoveryResponse> responses = new ReceivedStream<>();
    private final ReceivedStream<DeltaDiscoveryResponse> changes = new ReceivedStream<>();

    DiscoveryTest(@TempDir Path folder) throws IOException {
        server = new SecuredServer(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private StreamObserver<DiscoveryRequest> full() {
        return AggregatedDiscoveryServiceGrpc.newStub(server.as(server.partly)).streamAggregatedResources(responses);
    }

    private StreamObserver<DeltaDiscoveryRequest> delta() {
        return AggregatedDiscoveryServiceGrpc.newStub(server.as(server.partly)).deltaAggregatedResources(changes);
    }

    private static DiscoveryRequest.Builder request(String type, String... names) {
        return DiscoveryRequest.newBuilder().setNode(NODE).setTypeUrl(type).addAllResourceNames(List.of(names));
    }

    private static DeltaDiscoveryRequest.Builder subscribe(String type, String... names) {
        return DeltaDiscoveryRequest.newBuilder()
                .setNode(NODE)
                .setTypeUrl(type)
                .addAllResourceNamesSubscribe(List.of(names));
    }

    private void register(String service, Instance.Builder instance) {
        var unused = RegistryGrpc.newBlockingStub(server.as(server.operator))
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(SecuredServer.service(service))
                        .setInstance(instance)
                        .build());
    }

    private static Instance.Builder instance(int port) {
        return Instance.newBuilder().setIp("10.0.0.1").setPort(port);
    }

    private static ClusterLoadAssignment endpoints(Any resource) throws InvalidProtocolBufferException {
        return resource.unpack(ClusterLoadAssignment.class);
    }

    private static List<Integer> ports(Any resource) throws InvalidProtocolBufferException {
        return endpoints(resource).getEndpointsList().stream()
                .flatMap(place -> place.getLbEndpointsList().stream())
                .map(each -> each.getEndpoint().getAddress().getSocketAddress().getPortValue())
                .toList();
    }

    @Test
    void grpcClientsGetTheGrpcPortAndEnvoyTheRegisteredOne() throws Exception {
        register("shop", instance(1).putMetadata("gRPC_port", "9090"));
        register("shop", instance(2).putMetadata("gRPC_port", "9090"));
        register("shop", instance(3).putMetadata("gRPC_port", "65536"));
        register("shop", instance(4));
        Node grpc = NODE.toBuilder().setUserAgentName("gRPC Java").build();
        Node envoy = NODE.toBuilder().setUserAgentName("envoy").build();

        full().onNext(request(ENDPOINTS, "shop").setNode(grpc).build());
        assertThat(ports(responses.next().getResources(0))).containsExactlyInAnyOrder(9090, 3, 4);
        full().onNext(request(ENDPOINTS, "shop").setNode(envoy).build());
        assertThat(ports(responses.next().getResources(0))).containsExactlyInAnyOrder(1, 2, 3, 4);
        delta().onNext(subscribe(ENDPOINTS, "shop").setNode(grpc).build());
        assertThat(ports(changes.next().getResources(0).getResource())).containsExactlyInAnyOrder(9090, 3, 4);
    }

    @Test
    void anEndpointHasNoBracketsAndNoZone() throws Exception {
        register("shop", instance(1).setIp("[2001:db8::7%if9]"));
        full().onNext(request(ENDPOINTS, "shop").build());

        assertThat(endpoints(responses.next().getResources(0)).getEndpointsList())
                .flatMap(place -> place.getLbEndpointsList().stream()
                        .map(each -> each.getEndpoint()
                                .getAddress()
                                .getSocketAddress()
                                .getAddress())
                        .toList())
                .containsExactly("2001:db8::7");
    }

    @Test
    void eachChangeOfAServiceIsSent() throws Exception {
        register("shop", instance(1));
        StreamObserver<DiscoveryRequest> stream = full();
        stream.onNext(request(ENDPOINTS, "shop").build());
        DiscoveryResponse first = responses.next();
        assertThat(first.getTypeUrl()).isEqualTo(ENDPOINTS);
        assertThat(ports(first.getResources(0))).containsExactly(1);
        register("shop", instance(2));
        DiscoveryResponse second = responses.next();
        assertThat(ports(second.getResources(0))).containsExactly(1, 2);
        assertThat(second.getVersionInfo()).isNotEqualTo(first.getVersionInfo());
    }

    @Test
    void zonesAndWeightsFormLocalities() throws Exception {
        register("shop", instance(1).putMetadata("zone", "a").putMetadata("region", "north"));
        register("shop", instance(2).putMetadata("zone", "a").putMetadata("region", "north"));
        register("shop", instance(3).setWeight(2.5));
        full().onNext(request(ENDPOINTS, "shop").build());
        List<LocalityLbEndpoints> places =
                endpoints(responses.next().getResources(0)).getEndpointsList();
        assertThat(places)
                .extracting(
                        place -> place.getLocality().getRegion(),
                        place -> place.getLocality().getZone(),
                        place -> place.getLoadBalancingWeight().getValue(),
                        place -> place.getLbEndpoints(0).getHealthStatus())
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("north", "a", 800_000, HealthStatus.HEALTHY),
                        org.assertj.core.groups.Tuple.tuple("", "DEFAULT", 1_000_000, HealthStatus.HEALTHY));
    }

    /** The client may not read the second service, and the third name is no name of a service. */
    @Test
    void resourcesThatTheClientCannotHaveAreLeftOut() throws Exception {
        full().onNext(request(LISTENERS, "shop", "orders", "a@@b").build());
        List<Any> listeners = responses.next().getResourcesList();
        assertThat(listeners).hasSize(1);
        assertThat(listeners.get(0).unpack(Listener.class).getName()).isEqualTo("shop");
        delta().onNext(subscribe(LISTENERS, "shop", "orders").build());
        DeltaDiscoveryResponse change = changes.next();
        assertThat(change.getResourcesList()).extracting(each -> each.getName()).containsExactly("shop");
        assertThat(change.getRemovedResourcesList()).containsExactly("orders");
    }

    @Test
    void anAnswerToAnEarlierResponseChangesNothing() throws Exception {
        StreamObserver<DiscoveryRequest> stream = full();
        stream.onNext(request(LISTENERS, "shop").build());
        String first = responses.next().getNonce();
        stream.onNext(
                request(LISTENERS, "shop", "shop2").setResponseNonce(first).build());
        String second = responses.next().getNonce();
        stream.onNext(request(LISTENERS, "shop3").setResponseNonce(first).build());
        stream.onNext(request(LISTENERS, "shop4").setResponseNonce(second).build());
        DiscoveryResponse third = responses.next();
        assertThat(third.getResourcesList()).hasSize(1);
        assertThat(third.getResources(0).unpack(Listener.class).getName()).isEqualTo("shop4");
    }

    @Test
    void operatorsSeeWhyAClientHasRejectedAResponse() throws Exception {
        StreamObserver<DiscoveryRequest> stream = full();
        stream.onNext(request(CLUSTERS, "shop").build());
        stream.onNext(request(CLUSTERS, "shop")
                .setResponseNonce(responses.next().getNonce())
                .setErrorDetail(com.google.rpc.Status.newBuilder().setMessage("no such policy"))
                .build());
        OperatorGrpc.OperatorBlockingStub operator = OperatorGrpc.newBlockingStub(server.as(server.operator));
        eventually(() -> {
            List<DiscoveryClient> clients = operator.listDiscoveryClients(
                            ListDiscoveryClientsRequest.getDefaultInstance())
                    .getClientsList();
            return clients.size() == 1
                    && clients.get(0).getNode().equals("node-1")
                    && clients.get(0).getSubscriptions(0).getError().equals("no such policy")
                    && clients.get(0).getSubscriptions(0).getAcceptedNonce() == 0;
        });
    }

    @Test
    void aClientThatComesBackWithTheLatestListGetsOnlyLaterOnes() throws Exception {
        register("shop", instance(1));
        StreamObserver<DeltaDiscoveryRequest> before = delta();
        before.onNext(subscribe(ENDPOINTS, "shop").build());
        String version = changes.next().getResources(0).getVersion();
        before.onCompleted();
        assertThat(changes.end().isOk()).isTrue();
        ReceivedStream<DeltaDiscoveryResponse> later = new ReceivedStream<>();
        StreamObserver<DeltaDiscoveryRequest> after =
                AggregatedDiscoveryServiceGrpc.newStub(server.as(server.partly)).deltaAggregatedResources(later);
        after.onNext(subscribe(ENDPOINTS, "shop")
                .putAllInitialResourceVersions(Map.of("shop", version))
                .build());
        after.onNext(subscribe(LISTENERS, "shop").build());
        assertThat(later.next().getTypeUrl()).as("no endpoints come first").isEqualTo(LISTENERS);
        register("shop", instance(2));
        assertThat(ports(later.next().getResources(0).getResource())).containsExactly(1, 2);
        after.onNext(DeltaDiscoveryRequest.newBuilder()
                .setTypeUrl(ENDPOINTS)
                .addResourceNamesUnsubscribe("shop")
                .build());
        after.onNext(subscribe(LISTENERS, "shop2").build());
        assertThat(later.next().getTypeUrl()).isEqualTo(LISTENERS);
        register("shop", instance(3));
        after.onNext(subscribe(LISTENERS, "shop3").build());
        assertThat(later.next().getTypeUrl())
                .as("after the end of the subscription")
                .isEqualTo(LISTENERS);
    }

    @Test
    void allResourcesCannotBeAskedFor() throws Exception {
        full().onNext(request(CLUSTERS).build());
        assertThat(responses.end().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
        delta().onNext(subscribe(CLUSTERS, "*").build());
        assertThat(changes.end().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }

    @Test
    void aStarIsNotTheNameOfACluster() throws Exception {
        full().onNext(request(CLUSTERS, "shop", "*").build());

        assertThat(responses.end().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEFAULT_GROUP/shop", "public/DEFAULT_GROUP/shop"})
    void endpointsHaveTheNameThatWasAskedFor(String name) throws Exception {
        register("shop", instance(1));

        full().onNext(request(ENDPOINTS, "public/DEFAULT_GROUP/forbidden", name).build());
        delta().onNext(subscribe(ENDPOINTS, name).build());

        Any list = responses.next().getResources(0);
        assertThat(endpoints(list).getClusterName()).isEqualTo(name);
        assertThat(ports(list)).containsExactly(1);
        assertThat(changes.next().getResourcesList()).singleElement().satisfies(resource -> {
            assertThat(resource.getName()).isEqualTo(name);
            assertThat(resource.getResource()).isEqualTo(list);
        });
    }

    @Test
    void twoNamesOfAServiceAreSubscribedSeparately() throws Exception {
        StreamObserver<DeltaDiscoveryRequest> stream = delta();
        stream.onNext(subscribe(ENDPOINTS, "shop").build());
        assertThat(changes.next().getResourcesList()).hasSize(1);
        stream.onNext(subscribe(ENDPOINTS, "DEFAULT_GROUP/shop").build());
        assertThat(changes.next().getResourcesList())
                .map(Resource::getName)
                .containsExactly("shop", "DEFAULT_GROUP/shop");

        stream.onNext(subscribe(ENDPOINTS).addResourceNamesUnsubscribe("shop").build());
        stream.onNext(subscribe(LISTENERS, "shop").build());
        assertThat(changes.next().getTypeUrl()).isEqualTo(LISTENERS);
        register("shop", instance(1));

        assertThat(changes.next().getResourcesList()).map(Resource::getName).containsExactly("DEFAULT_GROUP/shop");
    }

    @Test
    void aFirstDeltaRequestWithoutNamesAsksForAll() throws Exception {
        delta().onNext(subscribe(LISTENERS).build());

        assertThat(changes.end().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {LISTENERS, ENDPOINTS})
    void aNameThatIsAskedForAgainIsAnsweredAgain(String type) throws Exception {
        StreamObserver<DeltaDiscoveryRequest> stream = delta();
        for (int i = 0; i < 2; i++) {
            stream.onNext(subscribe(type, "shop").build());
            assertThat(changes.next().getResources(0).getName()).isEqualTo("shop");
        }
    }

    /** grpc-go refuses a list that has an address twice. */
    @Test
    void anAddressInTwoClustersIsOneEndpoint() throws Exception {
        List<Instance> all = List.of(
                instance(1).setCluster("a").build(),
                instance(1).setCluster("b").setWeight(2).build(),
                instance(2).setCluster("c").build());
        ReceivedStream<ServerMessage> replies = new ReceivedStream<>();
        StreamObserver<ClientMessage> provider =
                RegistryGrpc.newStub(server.as(server.operator)).connect(replies);
        provider.onNext(ClientMessage.newBuilder()
                .setHello(Hello.newBuilder().setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                .build());
        assertThat(replies.next().hasWelcome()).isTrue();
        assertThat(replies.next().getReply().getRequestId()).isZero();
        provider.onNext(ClientMessage.newBuilder()
                .setRequestId(1)
                .setRegister(Register.newBuilder()
                        .setService(SecuredServer.service("shop"))
                        .addAllInstances(all))
                .build());
        assertThat(replies.next().getReply().getCode()).isEqualTo(Reply.Code.CODE_OK);

        full().onNext(request(ENDPOINTS, "shop").build());

        Any list = responses.next().getResources(0);
        assertThat(ports(list)).containsExactly(1, 2);
        assertThat(endpoints(list).getEndpointsList())
                .map(place -> place.getLoadBalancingWeight().getValue())
                .containsExactly(1_000_000, 333_333);
    }

    @Test
    void afterARestartOnlyTheListsThatAClientHasWait(@TempDir Path other) throws Exception {
        try (SecuredServer restarted =
                new SecuredServer(other, Map.of(Setting.STARTUP_GRACE, 600_000, Setting.WARM_START, false))) {
            StreamObserver<DiscoveryRequest> stream = AggregatedDiscoveryServiceGrpc.newStub(
                            restarted.as(restarted.partly))
                    .streamAggregatedResources(responses);

            stream.onNext(
                    request(ENDPOINTS, "shop-old").setVersionInfo("earlier").build());
            stream.onNext(request(ENDPOINTS, "shop-old", "shop-new")
                    .setVersionInfo("earlier")
                    .build());

            assertThat(endpoints(responses.next().getResources(0)).getClusterName())
                    .isEqualTo("shop-new");
        }
    }

    /** Whatever the requests contain, the stream answers the next valid one, or ends with a status. */
    @Test
    void strangeRequestsDoNoHarm() throws Exception {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        List<String> texts = List.of(
                "",
                "0",
                "-1",
                "99999999999999999999",
                "shop",
                "a/b/c/d",
                "\u0000",
                "**",
                "\ud83d\ude00",
                "x".repeat(5_000));
        List<String> types = List.of(LISTENERS, CLUSTERS, ENDPOINTS, "", "unknown");
        for (int round = 0; round < 30; round++) {
            ReceivedStream<DiscoveryResponse> answers = new ReceivedStream<>();
            StreamObserver<DiscoveryRequest> stream = AggregatedDiscoveryServiceGrpc.newStub(server.as(server.partly))
                    .streamAggregatedResources(answers);
            for (int i = 0; i < 20; i++) {
                stream.onNext(request(
                                types.get(random.nextInt(types.size())),
                                texts.get(random.nextInt(texts.size())),
                                texts.get(random.nextInt(texts.size())))
                        .setResponseNonce(texts.get(random.nextInt(texts.size())))
                        .setVersionInfo(texts.get(random.nextInt(texts.size())))
                        .build());
            }
            stream.onCompleted();
            assertThat(answers.end().getCode()).as("seed %s", seed).isEqualTo(Status.Code.OK);
        }
        eachChangeOfAServiceIsSent();
    }
}
