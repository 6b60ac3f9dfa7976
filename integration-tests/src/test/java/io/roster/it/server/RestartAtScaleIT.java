// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.client.RosterClient;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceEvent;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The server is killed and started again while many clients are connected. They need longer to return than a fixed time
 * would allow, because the server limits how many connect per second. Some give up their first handshake, as
 * on a busy machine, and try again after all others. No list may become shorter meanwhile.
 *
 * <p>The short form has 800 streams and a low limit. The long form has the default settings of the server:
 * {@code -Droster.it.streams=20000}. {@code -Droster.it.sdkClients} sets how many of the streams belong to SDK clients.
 */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class RestartAtScaleIT {

    private static final int STREAMS = Integer.getInteger("roster.it.streams", 800);
    private static final boolean IS_LONG = STREAMS >= 20_000;
    private static final int SERVICES = 5;
    private static final int SDK_CLIENTS = Integer.getInteger("roster.it.sdkClients", 100);
    private static final int FAILED_RECONNECTS = 20;
    private static final long GRACE_PERIOD_MS = 5_000;

    /** The instances have other addresses, so the server cannot find out whether they live. */
    private static final String CHECKED = "--checked-networks=127.0.0.0/24";

    private static final int STREAMS_PER_CONNECTION = 100;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger registered = new AtomicInteger();
    private final AtomicInteger resumed = new AtomicInteger();
    private final AtomicInteger lostSessions = new AtomicInteger();
    private final List<Provider> late = new CopyOnWriteArrayList<>();

    @Test
    void noListBecomesShorterWhileManyClientsReturn() throws Exception {
        String[] settings =
                IS_LONG ? new String[] {CHECKED} : new String[] {CHECKED, "--max-connects-per-second", "50"};
        RosterProcess first = RosterProcess.start(CHECKED);
        List<RosterClient> sdkClients = new ArrayList<>();
        List<ManagedChannel> channels = new ArrayList<>();
        List<List<ServiceEvent>> events = new ArrayList<>();
        try (RosterClient consumer = first.client().build()) {
            for (int i = STREAMS - SDK_CLIENTS; i < STREAMS; i++) {
                RosterClient client = first.client().build();
                sdkClients.add(client);
                client.registerInstance("s" + i % SERVICES, ip(i), 80);
            }
            for (int i = 0; i < STREAMS - SDK_CLIENTS; i++) {
                if (i % STREAMS_PER_CONNECTION == 0) {
                    channels.add(connection(first.grpcPort(), i));
                }
                new Provider(channels.get(channels.size() - 1), i).connect();
            }
            await().atMost(Timeouts.PROCESS).until(() -> registered.get() == STREAMS - SDK_CLIENTS);
            for (int i = 0; i < SERVICES; i++) {
                List<ServiceEvent> received = new CopyOnWriteArrayList<>();
                events.add(received);
                consumer.subscribe("s" + i, received::add);
            }
            await().atMost(Timeouts.EVENT).until(() -> events.stream().allMatch(RestartAtScaleIT::isComplete));
            RosterProcess.awaitSavedState(first.directory().resolve("roster-data"));
            registered.set(0);
            first.kill();
            try (RosterProcess second = RosterProcess.startOn(first.port(), settings)) {
                assertThat(sizes(second)).as("lists of the first moment").containsOnly(STREAMS / SERVICES);
                await().atMost(Timeouts.PROCESS)
                        .until(() -> late.size() == FAILED_RECONNECTS
                                && registered.get() == STREAMS - SDK_CLIENTS - FAILED_RECONNECTS);
                // Longer than the grace period, also than that after a process pause, if the others took 7 s.
                var unused = timer.schedule(() -> late.forEach(Provider::connect), 3, TimeUnit.SECONDS);
                await().atMost(Timeouts.PROCESS)
                        .until(() -> second.output().stream().anyMatch(line -> line.contains("startup grace ended")));
                assertThat(registered.get()).as("clients that have returned").isEqualTo(STREAMS - SDK_CLIENTS);
                assertThat(sdkClients)
                        .allMatch(client -> client.serverStatus().state() == ServerStatus.State.CONNECTED);
                // The consumer may return too late to see a removal: the rate limit holds for it, too.
                assertThat(lostSessions)
                        .as("clients that the server has removed")
                        .hasValue(0);
                assertThat(resumed).hasValueGreaterThan(FAILED_RECONNECTS);
                assertThat(consumer.getServices("")).hasSize(SERVICES);
                for (List<ServiceEvent> ofService : events) {
                    assertThat(ofService.stream()
                                    .skip(indexOfFirstComplete(ofService))
                                    .mapToInt(event -> event.instances().size()))
                            .containsOnly(STREAMS / SERVICES);
                }
            }
        } finally {
            timer.shutdownNow();
            sdkClients.forEach(RosterClient::close);
            channels.forEach(ManagedChannel::shutdownNow);
            first.close();
        }
    }

    private static String ip(int number) {
        return "127.1." + number / 250 + '.' + number % 250;
    }

    /** The length of each list, as a new consumer sees it. */
    private static List<Integer> sizes(RosterProcess server) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
        try {
            return IntStream.range(0, SERVICES)
                    .mapToObj(i -> RegistryGrpc.newBlockingStub(channel)
                            .listInstances(ListInstancesRequest.newBuilder()
                                    .setService(ServiceRef.newBuilder().setName("s" + i))
                                    .build())
                            .getInstancesCount())
                    .toList();
        } finally {
            channel.shutdownNow();
        }
    }

    private static boolean isComplete(List<ServiceEvent> events) {
        return events.stream().anyMatch(event -> event.instances().size() == STREAMS / SERVICES);
    }

    private static int indexOfFirstComplete(List<ServiceEvent> events) {
        int index = 0;
        while (events.get(index).instances().size() < STREAMS / SERVICES) {
            index++;
        }
        return index;
    }

    /** One connection; they come from several addresses, because the server limits the streams of each. */
    private static ManagedChannel connection(int port, int stream) {
        InetSocketAddress from = new InetSocketAddress("127.0.0." + (2 + stream / 5_000), 0);
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress server, Attributes attributes) {
                        return from;
                    }
                })
                .build();
    }

    /** An application with one instance. It connects again when its stream breaks, as the SDK does. Every second one resumes its session. */
    private final class Provider implements StreamObserver<ServerMessage> {

        private final ManagedChannel channel;
        private final int number;
        private volatile ByteString session = ByteString.EMPTY;
        private volatile boolean hasGivenUp;
        private volatile Context.CancellableContext attempt = Context.ROOT.withCancellation();

        Provider(ManagedChannel channel, int number) {
            this.channel = channel;
            this.number = number;
        }

        void connect() {
            hasGivenUp = false;
            attempt = Context.ROOT.withCancellation();
            attempt.run(this::register);
        }

        private void register() {
            StreamObserver<ClientMessage> requests =
                    RegistryGrpc.newStub(channel).connect(this);
            requests.onNext(ClientMessage.newBuilder()
                    .setHello(Hello.newBuilder()
                            .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                            .setGracePeriodMs(GRACE_PERIOD_MS)
                            .setSession(session))
                    .build());
            requests.onNext(ClientMessage.newBuilder()
                    .setRequestId(1)
                    .setRegister(Register.newBuilder()
                            .setService(ServiceRef.newBuilder().setName("s" + number % SERVICES))
                            .addInstances(
                                    Instance.newBuilder().setIp(ip(number)).setPort(80)))
                    .build());
        }

        @Override
        public void onNext(ServerMessage message) {
            if (message.hasWelcome() && number % 2 == 0) {
                if (!session.isEmpty() && !message.getWelcome().getResumed()) {
                    lostSessions.incrementAndGet();
                }
                session = message.getWelcome().getSession();
            }
            if (message.getWelcome().getResumed() && resumed.incrementAndGet() <= FAILED_RECONNECTS) {
                hasGivenUp = true;
                attempt.close();
            }
            if (message.getReply().getRequestId() == 1 && !hasGivenUp) {
                registered.incrementAndGet();
            }
        }

        @Override
        public void onError(Throwable broken) {
            if (hasGivenUp) {
                late.add(this);
                return;
            }
            long pushbackMs = pushbackMs(broken);
            long delayMs =
                    pushbackMs > 0 ? pushbackMs : ThreadLocalRandom.current().nextLong(100, 1_000);
            if (!timer.isShutdown()) {
                var unused = timer.schedule(this::connect, delayMs, TimeUnit.MILLISECONDS);
            }
        }

        private static long pushbackMs(Throwable broken) {
            Metadata trailers = Status.trailersFromThrowable(broken);
            String text = trailers == null
                    ? null
                    : trailers.get(Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER));
            return text == null ? 0 : Long.parseLong(text);
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.asException());
        }
    }
}
