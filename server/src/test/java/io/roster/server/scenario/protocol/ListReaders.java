// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.Query;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Snapshot;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.WatchRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DeltaDiscoveryRequest;
import io.roster.proto.xds.DeltaDiscoveryResponse;
import io.roster.server.core.model.ListState;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Reads the list of the service {@code orders} in every protocol, and checks how each encodes a state. */
record ListReaders(Site site, Peer.Grpc grpc, NacosPeer nacos) {

    private static final ServiceRef ORDERS = Site.service("orders");
    private static final Have EARLIER = Have.newBuilder().setEpoch(7).build();
    private static final String XDS = "type.googleapis.com/envoy.config.";
    private static final String ENDPOINTS = XDS + "endpoint.v3.ClusterLoadAssignment";
    private static final String CLUSTERS = XDS + "cluster.v3.Cluster";

    ListReaders(Site site, Peer.Grpc grpc) throws InterruptedException {
        this(site, grpc, new NacosPeer(grpc.channel(), "127.0.0.1"));
    }

    void assertAll(ListState state) throws Exception {
        assertPolls(state);
        boolean keeps = state == ListState.INCOMPLETE;
        assertNacosPushes(keeps);
        assertXds(keeps);
        assertThat(watch().next().getSnapshot().getStartupGrace()).as("Watch").isEqualTo(keeps);
        ClientMessage.Builder subscribe = ClientMessage.newBuilder()
                .setSubscribe(Subscribe.newBuilder().setService(ORDERS).setHave(EARLIER));
        assertThat(onStream(ByteString.EMPTY, subscribe, ServerMessage::hasSnapshot)
                        .getSnapshot()
                        .getStartupGrace())
                .as("Subscribe")
                .isEqualTo(keeps);
    }

    void assertPolls(ListState state) throws Exception {
        boolean isComplete = state == ListState.COMPLETE;
        String name = isComplete ? "LIST_STATE_UNSPECIFIED" : "LIST_STATE_" + state;
        assertThat(list().getState().name()).as("ListInstances").isEqualTo(name);
        assertThat(query(ByteString.EMPTY).getState().name()).as("Query").isEqualTo(name);
        String json = http("GET /roster.v1.Registry/ListInstances?encoding=json&message="
                + URLEncoder.encode("{\"service\":{\"name\":\"orders\"}}", StandardCharsets.UTF_8));
        assertThat(json).contains("127.0.0.9");
        assertThat(json.contains("LIST_STATE_" + state)).as(json).isEqualTo(!isComplete);

        String v1 = "/nacos/v1/ns/instance/list?serviceName=orders";
        try (DatagramSocket udp = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            for (String path :
                    List.of(v1 + "&udpPort=" + udp.getLocalPort(), "/v1/roster/targets", "/nacos/prometheus")) {
                assertThat(http("GET " + path)).as(path).startsWith(isComplete ? "HTTP/1.1 200" : "HTTP/1.1 503");
            }
        }
        for (String path : List.of(v1, v1.replace("v1", "v2"), v1.replace("v1", "v3/client"))) {
            assertThat(http("GET " + path))
                    .as(path)
                    .startsWith(state == ListState.STALE ? "HTTP/1.1 503" : "HTTP/1.1 200");
        }
        assertThat(EurekaRequests.to(site).status("GET /apps")).as("Eureka").isEqualTo(isComplete ? 200 : 503);
        assertThat(nacos.ask("ServiceQueryRequest", "{'serviceName':'orders'}"))
                .contains("\"resultCode\":" + (isComplete ? 200 : 500));
        assertThat(dns("gone")).isEqualTo(isComplete ? "NXDOMAIN" : "SERVFAIL");
        assertThat(dns("orders")).isEqualTo(state == ListState.STALE ? "SERVFAIL" : "NOERROR");
    }

    /**
     * The fuzzy watch starts when the first push of the subscription is due, so its push follows that one. If the Java
     * client keeps its list, the first push to a later subscriber shows that time.
     */
    void assertNacosPushes(boolean keeps) throws InterruptedException {
        try (Peer.Grpc own = Peer.at("127.0.0.1").grpc(site.server().grpcPort());
                Peer.Grpc other = Peer.at("127.0.0.1").grpc(site.server().grpcPort())) {
            NacosPeer client =
                    new NacosPeer(own.channel(), "127.0.0.1", "{},'clientVersion':'Nacos-Java-Client:v3.0.0'");
            client.subscribe("orders");
            if (keeps) {
                NacosPeer later = new NacosPeer(other.channel(), "127.0.0.1");
                later.subscribe("orders");
                later.awaitPush("NotifySubscriberRequest");
            } else {
                client.awaitPush("NotifySubscriberRequest");
            }
            client.ask(
                    "NamingFuzzyWatchRequest",
                    "{'groupKeyPattern':'public>>DEFAULT_GROUP>>*','watchType':'WATCH',"
                            + "'receivedGroupKeys':['public@@DEFAULT_GROUP@@gone']}");
            String pushes = client.pushes()
                    .until(push -> push.getMetadata().getType().contains("FuzzyWatchSync"))
                    .toString();
            assertThat(pushes).doesNotContain("NotifySubscriberRequest");
            assertThat(pushes.contains("DELETE_SERVICE")).as(pushes).isEqualTo(!keeps);
        }
    }

    void assertXds(boolean keeps) throws InterruptedException {
        ReceivedStream<DeltaDiscoveryResponse> responses = new ReceivedStream<>();
        var stream = AggregatedDiscoveryServiceGrpc.newStub(grpc.channel()).deltaAggregatedResources(responses);
        var request = DeltaDiscoveryRequest.newBuilder().addResourceNamesSubscribe("orders");
        request.getNodeBuilder().setId("proxy");
        stream.onNext(request.clone()
                .setTypeUrl(ENDPOINTS)
                .putInitialResourceVersions("orders", "7.1")
                .build());
        if (keeps) {
            stream.onNext(request.setTypeUrl(CLUSTERS).build());
        }
        assertThat(Objects.requireNonNull(Iterables.getLast(responses.until(each -> each.getResourcesCount() > 0)))
                        .getTypeUrl())
                .isEqualTo(keeps ? CLUSTERS : ENDPOINTS);
    }

    Snapshot list() {
        return site.registry()
                .listInstances(
                        ListInstancesRequest.newBuilder().setService(ORDERS).build());
    }

    /** Watches with a list of an earlier run. */
    ReceivedStream<ServerMessage> watch() {
        return watch(EARLIER.getEpoch());
    }

    ReceivedStream<ServerMessage> watch(long epoch) {
        ReceivedStream<ServerMessage> received = new ReceivedStream<>();
        RegistryGrpc.newStub(grpc.channel())
                .watch(
                        WatchRequest.newBuilder()
                                .setService(ORDERS)
                                .setHave(Have.newBuilder().setEpoch(epoch))
                                .build(),
                        received);
        return received;
    }

    Snapshot query(ByteString session) throws InterruptedException {
        return onStream(session, queryRequest(), each -> each.getReply().hasSnapshot())
                .getReply()
                .getSnapshot();
    }

    ByteString endedSession() throws InterruptedException {
        return onStream(ByteString.EMPTY, queryRequest(), ServerMessage::hasWelcome)
                .getWelcome()
                .getSession();
    }

    String http(String request) {
        return Peer.at("127.0.0.1").http(site.port(), request);
    }

    private static ClientMessage.Builder queryRequest() {
        return ClientMessage.newBuilder().setQuery(Query.newBuilder().setService(ORDERS));
    }

    private ServerMessage onStream(ByteString session, ClientMessage.Builder request, Predicate<ServerMessage> isWanted)
            throws InterruptedException {
        ReceivedStream<ServerMessage> received = new ReceivedStream<>();
        var stream = RegistryGrpc.newStub(grpc.channel()).connect(received);
        Hello.Builder hello = Hello.newBuilder()
                .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                .setSession(session);
        stream.onNext(ClientMessage.newBuilder().setRequestId(1).setHello(hello).build());
        stream.onNext(request.setRequestId(2).build());
        ServerMessage wanted = Iterables.getLast(received.until(isWanted));
        stream.onCompleted();
        received.end();
        return Objects.requireNonNull(wanted);
    }

    private String dns(String service) throws IOException {
        Record question = Record.newRecord(Name.fromString(service + ".svc.roster."), Type.A, DClass.IN);
        SimpleResolver resolver =
                new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), site.dnsPort()));
        return Rcode.string(resolver.send(Message.newQuery(question)).getRcode());
    }
}
