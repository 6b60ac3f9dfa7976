// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.BackupPart;
import io.roster.proto.v1.BackupsGrpc;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.DownloadBackupRequest;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.v1.WatchRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DeltaDiscoveryRequest;
import io.roster.proto.xds.DeltaDiscoveryResponse;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One stream or waiting poll of each kind, all with the same credential. The constructor returns when all are open. */
final class AllStreams implements AutoCloseable {

    static final String SERVICE = "orders";
    static final String SECRET = "db.txt";
    static final String PLAIN = "plain.txt";

    /** The backup must be larger than this, so that the server has to wait. */
    static final int WINDOW_BYTES = 256 << 10;

    private static final String ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";

    /** Has an instance with port 1, and a subscription. */
    final ReceivedStream<ServerMessage> session = new ReceivedStream<>();

    final ReceivedStream<ServerMessage> idleSession = new ReceivedStream<>();
    final ReceivedStream<ServerMessage> serviceWatch = new ReceivedStream<>();
    final ReceivedStream<ConfigEvent> watchOfSecret = new ReceivedStream<>();
    final ReceivedStream<ConfigEvent> watchOfBoth = new ReceivedStream<>();
    final ReceivedStream<DiscoveryResponse> xds = new ReceivedStream<>();
    final ReceivedStream<DeltaDiscoveryResponse> deltaXds = new ReceivedStream<>();
    final ReceivedStream<ServerReflectionResponse> reflection = new ReceivedStream<>();

    /** Does not read until {@link #resumeBackup}. */
    final ReceivedStream<BackupPart> backup = new ReceivedStream<>();

    /** Has an instance with port 2, a subscription and both listeners. */
    final NacosPeer nacos;

    final CompletableFuture<HttpResponse<String>> longPoll;

    /** Completes when the console's event stream ends. */
    final CompletableFuture<Long> events;

    final DatagramSocket udp = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    private final ManagedChannel connection;
    private final Channel channel;
    private final HttpClient http;
    private final Site site;
    private final String token;
    private final ClientCall<DownloadBackupRequest, BackupPart> download;

    /** @param token empty if the certificate is the credential */
    AllStreams(Site site, TestCertificates ca, Path caFile, String token, TestCertificates.@Nullable Issued certificate)
            throws Exception {
        this.site = site;
        this.token = token;
        SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(caFile.toFile());
        if (certificate != null) {
            tls.keyManager(certificate.keys().getPrivate(), certificate.certificate());
        }
        connection = NettyChannelBuilder.forAddress("127.0.0.1", site.server().grpcPort())
                .sslContext(tls.build())
                .flowControlWindow(WINDOW_BYTES)
                .build();
        channel = token.isEmpty() ? connection : BearerToken.showing("Bearer " + token, connection);
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(ca.clientContext(certificate))
                .build();

        openSessions();
        watch(watchOfSecret, SECRET);
        watch(watchOfBoth, SECRET, PLAIN);
        openDiscovery();
        download = channel.newCall(BackupsGrpc.getDownloadMethod(), CallOptions.DEFAULT);
        beginBackup();
        nacos = new NacosPeer(connection, "127.0.0.1").sending(token);
        useNacos();

        String poll = "/nacos/v1/cs/configs/listener?Listening-Configs=polled%02DEFAULT_GROUP%02%01";
        longPoll = http.sendAsync(
                request(poll)
                        .header("Long-Pulling-Timeout", "30000")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        Site.eventually(() -> assertThat(site.configs()
                        .listListeners(ListConfigListenersRequest.newBuilder()
                                .setKey(Site.config("polled"))
                                .build())
                        .getListenersList())
                .hasSize(1));
        HttpResponse<Stream<String>> page =
                http.send(request("/ui/events").build(), HttpResponse.BodyHandlers.ofLines());
        assertThat(page.statusCode()).isEqualTo(200);
        events = CompletableFuture.supplyAsync(() -> page.body().count(), Threads.oneEach("events"));
        assertThat(statusOf("/nacos/v1/ns/instance/list?serviceName=" + SERVICE + "&udpPort=" + udp.getLocalPort()))
                .isEqualTo(200);
    }

    private void openSessions() throws InterruptedException {
        ClientMessage hello = ClientMessage.newBuilder()
                .setRequestId(1)
                .setHello(Hello.newBuilder().setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                .build();
        RegistryGrpc.newStub(channel).connect(idleSession).onNext(hello);
        idleSession.until(ServerMessage::hasReply);
        StreamObserver<ClientMessage> requests = RegistryGrpc.newStub(channel).connect(session);
        requests.onNext(hello);
        requests.onNext(ClientMessage.newBuilder()
                .setRequestId(2)
                .setRegister(
                        Register.newBuilder().setService(Site.service(SERVICE)).addInstances(Site.instance(1)))
                .build());
        requests.onNext(ClientMessage.newBuilder()
                .setRequestId(3)
                .setSubscribe(Subscribe.newBuilder().setService(Site.service(SERVICE)))
                .build());
        session.until(ServerMessage::hasSnapshot);
        RegistryGrpc.newStub(channel)
                .watch(
                        WatchRequest.newBuilder()
                                .setService(Site.service(SERVICE))
                                .build(),
                        serviceWatch);
        serviceWatch.until(ServerMessage::hasSnapshot);
    }

    private void watch(ReceivedStream<ConfigEvent> events, String... names) throws InterruptedException {
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder().setDecrypt(true);
        List.of(names)
                .forEach(
                        name -> request.addSelectors(ConfigSelector.newBuilder().setDataId(name)));
        ConfigGrpc.newStub(channel).watch(request.build(), events);
        events.until(event -> event.getRevision() != 0);
    }

    private void openDiscovery() throws InterruptedException {
        AggregatedDiscoveryServiceGrpc.newStub(channel)
                .streamAggregatedResources(xds)
                .onNext(DiscoveryRequest.newBuilder()
                        .setTypeUrl(ENDPOINTS)
                        .addResourceNames(SERVICE)
                        .build());
        xds.next();
        AggregatedDiscoveryServiceGrpc.newStub(channel)
                .deltaAggregatedResources(deltaXds)
                .onNext(DeltaDiscoveryRequest.newBuilder()
                        .setTypeUrl(ENDPOINTS)
                        .addResourceNamesSubscribe(SERVICE)
                        .build());
        deltaXds.next();
        ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(reflection)
                .onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        reflection.next();
    }

    private void beginBackup() throws InterruptedException {
        download.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(BackupPart part) {
                        backup.onNext(part);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        backup.onError(status.asException());
                    }
                },
                new Metadata());
        download.sendMessage(DownloadBackupRequest.getDefaultInstance());
        download.halfClose();
        download.request(1);
        backup.next();
    }

    void resumeBackup() {
        download.request(Integer.MAX_VALUE);
    }

    private void useNacos() {
        assertThat(nacos.ask(
                        "InstanceRequest",
                        "{'serviceName':'" + SERVICE
                                + "','type':'registerInstance','instance':{'ip':'127.0.0.1','port':2}}"))
                .contains("\"resultCode\":200");
        assertThat(nacos.subscribe(SERVICE)).contains("\"resultCode\":200");
        for (String name : List.of(SECRET, PLAIN)) {
            assertThat(listenWithNacos(name, readWithNacos(name).replaceFirst("(?s).*\"md5\":\"(\\w+)\".*", "$1")))
                    .contains("\"changedConfigs\":[]");
        }
    }

    String readWithNacos(String name) {
        return nacos.ask("ConfigQueryRequest", "{'dataId':'" + name + "','group':'DEFAULT_GROUP'}");
    }

    String listenWithNacos(String name, String md5) {
        return nacos.ask(
                "ConfigBatchListenRequest",
                "{'listen':true,'configListenContexts':[{'dataId':'" + name + "','group':'DEFAULT_GROUP','md5':'" + md5
                        + "'}]}");
    }

    /** The status of a new request with the same credential. */
    int statusOf(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + site.port() + path));
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    /** The gRPC streams by name, without the backup. */
    Map<String, ReceivedStream<?>> grpc() {
        return Map.of(
                "session", session,
                "idle session", idleSession,
                "service watch", serviceWatch,
                "watch of the secret", watchOfSecret,
                "watch of both", watchOfBoth,
                "xDS", xds,
                "delta xDS", deltaXds,
                "reflection", reflection,
                "Nacos", nacos.pushes());
    }

    @Override
    public void close() {
        connection.shutdownNow();
        udp.close();
    }
}
