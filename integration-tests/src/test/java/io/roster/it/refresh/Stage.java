// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ConfigListener.State;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;

/** A namespace, with the application's configuration and the service "stock" that it calls. */
final class Stage implements AutoCloseable {

    private static final Set<State> REPORTS =
            Set.of(State.STATE_APPLIED, State.STATE_NEEDS_RESTART, State.STATE_REJECTED);

    private final ConfigKey key;
    private final ManagedChannel channel;
    private final RosterClient provider;
    private final HttpServer stock;

    Stage(TestServer server, String namespace) throws IOException {
        key = ConfigKey.newBuilder()
                .setNamespace(namespace)
                .setDataId("orders.yaml")
                .build();
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
        stock = startStock();
        provider = server.client().namespace(namespace).build();
        provider.registerInstances(
                ServiceName.of("stock"),
                List.of(Instance.of("127.0.0.1", stock.getAddress().getPort())));
    }

    long publish(Content content) {
        return configs().publish(publication(content)).getRevision();
    }

    long rollBack(long revision) {
        return configs()
                .rollback(RollbackConfigRequest.newBuilder()
                        .setKey(key)
                        .setToRevision(revision)
                        .build())
                .getRevision();
    }

    long stableRevision() {
        return configs().get(GetConfigRequest.newBuilder().setKey(key).build()).getRevision();
    }

    /** Starts a rollout that requires a start, and returns its revision. */
    long rollOut(Content content, String steps) {
        return configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(publication(content))
                        .setSteps(steps)
                        .setRequireStart(true)
                        .build())
                .getRevision();
    }

    void abort() {
        configs().endRollout(EndRolloutRequest.newBuilder().setKey(key).build());
    }

    Rollout awaitEndOfRollout() {
        return polling().until(this::rollout, rollout -> rollout.getState() != Rollout.State.STATE_RUNNING);
    }

    ConfigListener awaitReport(long revision) {
        return polling()
                .until(this::listeners, all -> hasReported(all, revision))
                .get(0);
    }

    /** The server rolls a rejected canary back at once, so its report may be gone. */
    ConfigListener awaitCanaryReport(long revision) {
        List<ConfigListener> listeners = polling()
                .until(
                        this::listeners,
                        all -> hasReported(all, revision)
                                || rollout().getOutcome() == Rollout.Outcome.OUTCOME_ROLLED_BACK);
        return hasReported(listeners, revision)
                ? listeners.get(0)
                : ConfigListener.newBuilder()
                        .setState(State.STATE_REJECTED)
                        .setError(rollout().getReason())
                        .build();
    }

    void awaitNoListener() {
        polling().until(this::listeners, List::isEmpty);
    }

    @Override
    public void close() {
        provider.close();
        stock.stop(0);
        channel.shutdownNow();
    }

    /** Each response has the path of its request, and the number of failed requests that came right before it. */
    private static HttpServer startStock() throws IOException {
        HttpServer stock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger attempts = new AtomicInteger();
        stock.createContext("/", call -> {
            String path = call.getRequestURI().getPath();
            boolean fails = path.equals("/unavailable");
            call.getResponseHeaders().add("Path", path);
            call.getResponseHeaders()
                    .add("Attempts", String.valueOf(attempts.getAndUpdate(count -> fails ? count + 1 : 0)));
            call.getResponseHeaders().add("Connection", "close");
            call.sendResponseHeaders(fails ? 503 : 200, -1);
            call.close();
        });
        stock.start();
        return stock;
    }

    private static boolean hasReported(List<ConfigListener> all, long revision) {
        return all.size() == 1
                && all.get(0).getRevision() == revision
                && REPORTS.contains(all.get(0).getState());
    }

    private List<ConfigListener> listeners() {
        return configs()
                .listListeners(
                        ListConfigListenersRequest.newBuilder().setKey(key).build())
                .getListenersList();
    }

    private Rollout rollout() {
        return configs().getRollout(GetRolloutRequest.newBuilder().setKey(key).build());
    }

    /** It is forced, because the test is about the starter's checks and not the server's. */
    private PublishConfigRequest publication(Content content) {
        return PublishConfigRequest.newBuilder()
                .setKey(key)
                .setContent(content.toString())
                .setForce(true)
                .build();
    }

    private ConfigGrpc.ConfigBlockingStub configs() {
        return ConfigGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
    }

    private static ConditionFactory polling() {
        return await().atMost(Timeouts.EVENT).pollInSameThread().pollInterval(Duration.ofMillis(25));
    }
}
