// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Deregister;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.Receipt;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.WatchConfigsRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A program on a host of 127.0.0.0/8 with a stream of the native protocol. It confirms lists. Thread: any. */
final class Program implements AutoCloseable {

    final String host;

    private final ManagedChannel channel;
    private final StreamObserver<ClientMessage> stream;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, CompletableFuture<Reply>> replies = new ConcurrentHashMap<>();
    private final Map<String, Map<String, Instance>> lists = new ConcurrentHashMap<>();
    private final List<String> contents = new CopyOnWriteArrayList<>();
    private final List<ServerSocket> sockets = new CopyOnWriteArrayList<>();

    /** The receipts that it has not sent; null while it sends them at once. Guarded by this object's monitor. */
    private @Nullable List<Long> heldBack;

    Program(Site site, String host, String app) {
        this(
                site,
                host,
                Hello.newBuilder().setApp(app).setSdkName("roster-java").setSdkVersion("0.5.0"));
    }

    Program(Site site, String host, Hello.Builder hello) {
        this.host = host;
        channel = NettyChannelBuilder.forAddress("127.0.0.1", site.port())
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return new InetSocketAddress(host, 0);
                    }
                })
                .usePlaintext()
                .build();
        stream = RegistryGrpc.newStub(channel).connect(observer(this::onMessage));
        ask(ClientMessage.newBuilder()
                .setHello(hello.setClientKind(ClientKind.CLIENT_KIND_CONNECTION).setSendsReceipts(true)));
    }

    private static <T> StreamObserver<T> observer(Consumer<T> receiver) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T message) {
                receiver.accept(message);
            }

            @Override
            public void onError(Throwable ended) {}

            @Override
            public void onCompleted() {}
        };
    }

    private synchronized void onMessage(ServerMessage message) {
        if (message.hasReply()) {
            Objects.requireNonNull(replies.get(message.getReply().getRequestId()))
                    .complete(message.getReply());
        } else if (message.hasReceiptRequest() && heldBack != null) {
            heldBack.add(message.getReceiptRequest().getNumber());
        } else if (message.hasReceiptRequest()) {
            confirm(message.getReceiptRequest().getNumber());
        } else if (message.hasSnapshot() || message.hasDiff()) {
            String service = (message.hasDiff()
                            ? message.getDiff().getService()
                            : message.getSnapshot().getService())
                    .getName();
            Map<String, Instance> list =
                    new TreeMap<>(message.hasDiff() ? lists.getOrDefault(service, Map.of()) : Map.of());
            message.getDiff().getRemovedList().forEach(each -> list.remove(each.getIp()));
            Stream.concat(
                            message.getSnapshot().getInstancesList().stream(),
                            message.getDiff().getUpsertedList().stream())
                    .forEach(each -> list.put(each.getIp(), each));
            lists.put(service, list);
        }
    }

    private void confirm(long number) {
        var unused =
                send(ClientMessage.newBuilder().setReceipt(Receipt.newBuilder().setNumber(number)));
    }

    synchronized void holdsReceiptsBack() {
        heldBack = new ArrayList<>();
    }

    synchronized void sendsReceipts() {
        Objects.requireNonNull(heldBack).forEach(this::confirm);
        heldBack = null;
    }

    private synchronized CompletableFuture<Reply> send(ClientMessage.Builder message) {
        long id = lastId.incrementAndGet();
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        replies.put(id, reply);
        stream.onNext(message.setRequestId(id).build());
        return reply;
    }

    private void ask(ClientMessage.Builder message) {
        Reply reply = send(message).orTimeout(1, TimeUnit.MINUTES).join();
        assertThat(reply.getCode()).as("%s", reply).isEqualTo(Reply.Code.CODE_OK);
    }

    /** Registers its own host. */
    Program registers(String service, int port, String zone) {
        return registers(
                service, Instance.newBuilder().setIp(host).setPort(port).putMetadata("zone", zone));
    }

    Program registers(String service, Instance.Builder instance) {
        ask(ClientMessage.newBuilder()
                .setRegister(
                        Register.newBuilder().setService(Site.service(service)).addInstances(instance)));
        return this;
    }

    /** Deregisters these instances, or without any all that it has in the service. */
    CompletableFuture<Reply> deregisters(String service, InstanceKey... keys) {
        return send(ClientMessage.newBuilder()
                .setDeregister(Deregister.newBuilder()
                        .setService(Site.service(service))
                        .addAllInstances(List.of(keys))));
    }

    void deregistersPersistent(String service, InstanceKey key) {
        ask(ClientMessage.newBuilder()
                .setDeregister(Deregister.newBuilder()
                        .setService(Site.service(service))
                        .addInstances(key)
                        .setEphemeral(false)));
    }

    Program subscribes(String service) {
        ask(ClientMessage.newBuilder().setSubscribe(Subscribe.newBuilder().setService(Site.service(service))));
        Site.eventually(
                () -> assertThat(lists).containsKey(Site.service(service).getName()));
        return this;
    }

    /** The addresses in its last list of a service. */
    List<String> hosts(String name) {
        return List.copyOf(lists.getOrDefault(name, Map.of()).keySet());
    }

    void awaitHosts(String name, String... hosts) {
        Site.eventually(() -> assertThat(hosts(name)).containsExactly(hosts));
    }

    /** Accepts connections until it ends. */
    Program listensOn(int port) throws IOException {
        sockets.add(new ServerSocket(port, 1_000, InetAddress.getByName(host)));
        return this;
    }

    /** Watches a configuration. It ends when it gets the content {@code deadly}. */
    Program watches(String name, String deadly) {
        ConfigKey key = Site.config(name);
        ConfigGrpc.newStub(channel)
                .watch(
                        WatchConfigsRequest.newBuilder()
                                .addSelectors(ConfigSelector.newBuilder()
                                        .setNamespace(key.getNamespace())
                                        .setDataId(key.getDataId()))
                                .build(),
                        observer(event -> {
                            if (event.hasConfig() || contents.isEmpty()) {
                                contents.add(event.getConfig().getContent());
                            }
                            if (event.getConfig().getContent().equals(deadly)) {
                                close();
                            }
                        }));
        Site.eventually(() -> assertThat(contents).isNotEmpty());
        return this;
    }

    /** The contents that it has got; an empty one if there was none. */
    List<String> contents() {
        return List.copyOf(contents);
    }

    void awaitContent(String content) {
        Site.eventually(() -> assertThat(contents()).endsWith(content));
    }

    /** It ends without a word, as in a crash. */
    @Override
    public void close() {
        for (ServerSocket socket : sockets) {
            try {
                socket.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        channel.shutdownNow();
    }
}
