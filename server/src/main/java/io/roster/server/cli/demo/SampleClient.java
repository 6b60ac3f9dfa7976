// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.demo;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpServer;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Receipt;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One instance of a sample application, with its own connection and health endpoint. It speaks the native protocol,
 * because the server's jar has no SDK. Each of its two streams has a thread. Thread: any.
 */
final class SampleClient implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SampleClient.class);
    private static final List<String> ZONES = List.of("zone-a", "zone-b", "zone-c");

    private final SampleApplication app;
    private final String zone;
    private final String process;
    private final HttpServer health;
    private final ManagedChannel channel;

    /** A stream that runs until it ends, and completes {@code ready} once the server knows the client. */
    private interface Conversation {
        void run(CompletableFuture<Boolean> ready) throws StatusException, InterruptedException;
    }

    /** Opens the health endpoint of the instance with this index, from 0. */
    SampleClient(SampleApplication app, int index, int serverPort) throws IOException {
        this.app = app;
        zone = ZONES.get(index % ZONES.size());
        process = app.namespace() + '-' + app.name() + '-' + (index + 1);
        health = HttpServer.create(new InetSocketAddress(InetAddresses.forString(Demo.HOST), 0), 0);
        health.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(index < app.failing() ? 503 : 200, -1);
            exchange.close();
        });
        health.start();
        channel = channelTo(serverPort);
    }

    /** A socket address bypasses name resolution, and with it any proxy that the user has set. */
    static ManagedChannel channelTo(int port) {
        return NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddresses.forString(Demo.HOST), port))
                .usePlaintext()
                .build();
    }

    /** Completes when it has registered, subscribed, and reported on its configuration. */
    CompletableFuture<?> start() {
        return CompletableFuture.allOf(inBackground(this::register), inBackground(this::watchConfig));
    }

    @Override
    public void close() {
        channel.shutdownNow();
        health.stop(0);
    }

    private CompletableFuture<Boolean> inBackground(Conversation conversation) {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        Threads.oneEach("roster-demo").execute(() -> {
            while (!channel.isShutdown()) {
                try {
                    conversation.run(ready);
                } catch (StatusException | StatusRuntimeException | InterruptedException failure) {
                    ready.completeExceptionally(failure);
                    log.debug("a stream of {} has ended", process, failure);
                }
                Uninterruptibles.sleepUninterruptibly(1, TimeUnit.SECONDS);
            }
        });
        return ready;
    }

    private void register(CompletableFuture<Boolean> ready) throws StatusException, InterruptedException {
        BlockingClientCall<ClientMessage, ServerMessage> stream =
                RegistryGrpc.newBlockingV2Stub(channel).connect();
        try {
            int unanswered = 0;
            for (ClientMessage.Builder request : requests()) {
                stream.write(request.setRequestId(++unanswered).build());
            }
            for (ServerMessage message = stream.read(); message != null; message = stream.read()) {
                if (message.hasReceiptRequest()) {
                    stream.write(ClientMessage.newBuilder()
                            .setReceipt(Receipt.newBuilder()
                                    .setNumber(message.getReceiptRequest().getNumber()))
                            .build());
                } else if (message.hasReply() && message.getReply().getCode() != Reply.Code.CODE_OK) {
                    throw Status.UNKNOWN
                            .withDescription(message.getReply().getMessage())
                            .asException();
                } else if (message.hasReply() && --unanswered == 0) {
                    ready.complete(true);
                }
            }
        } finally {
            stream.cancel("ended", null);
        }
    }

    private List<ClientMessage.Builder> requests() {
        Hello.Builder hello = Hello.newBuilder()
                .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                .setNamespace(app.namespace())
                .setApp(app.name())
                .setProcess(process)
                .setSdkName("roster-demo")
                .putLabels("zone", zone)
                .setSendsReceipts(true);
        Instance.Builder instance = Instance.newBuilder()
                .setIp(Demo.HOST)
                .setPort(health.getAddress().getPort())
                .putMetadata("zone", zone)
                .putMetadata("roster.check", "http:/health;timeout=5s;fall=1");
        List<ClientMessage.Builder> requests = new ArrayList<>();
        requests.add(ClientMessage.newBuilder().setHello(hello));
        requests.add(ClientMessage.newBuilder()
                .setRegister(Register.newBuilder()
                        .setService(app.service(app.name()))
                        .addInstances(instance)));
        for (String dependency : app.dependencies()) {
            requests.add(ClientMessage.newBuilder()
                    .setSubscribe(Subscribe.newBuilder().setService(app.service(dependency))));
        }
        return requests;
    }

    private void watchConfig(CompletableFuture<Boolean> ready) throws StatusException, InterruptedException {
        long watchId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        BlockingClientCall<?, ConfigEvent> stream = ConfigGrpc.newBlockingV2Stub(channel)
                .watch(WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder()
                                .setNamespace(app.namespace())
                                .setDataId(app.config().getDataId()))
                        .putLabels("app", app.name())
                        .putLabels("zone", zone)
                        .setProcess(process)
                        .setWatchId(watchId)
                        .build());
        try {
            for (ConfigEvent event = stream.read(); event != null; event = stream.read()) {
                if (event.hasConfig() && !event.getConfig().getRemoved()) {
                    ConfigGrpc.newBlockingStub(channel)
                            .acknowledge(AcknowledgeConfigRequest.newBuilder()
                                    .setWatchId(watchId)
                                    .setKey(app.config())
                                    .setRevision(event.getConfig().getRevision())
                                    .setError(SampleConfig.problem(event.getConfig()))
                                    .build());
                    ready.complete(true);
                }
            }
        } finally {
            stream.cancel("ended", null);
        }
    }
}
