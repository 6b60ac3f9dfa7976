// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.roster.it.CanaryProcess.Library;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.PauseRolloutRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.ResumeRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;

/**
 * An application with a name, a configuration and a network of its own: its processes, and the calls of its operator. Used
 * by one thread at a time.
 */
final class CanaryApplication implements AutoCloseable {

    static final String STABLE = "stable";

    private static final AtomicInteger LAST_NUMBER = new AtomicInteger();

    private final Library library;
    private final int grpcPort;
    private final int number = LAST_NUMBER.incrementAndGet();
    private final ConfigKey key =
            ConfigKey.newBuilder().setDataId("shop-" + number).build();
    private final ManagedChannel channel;
    private final List<CanaryProcess> processes = new ArrayList<>();

    CanaryApplication(Library library, TestServer server) {
        this.library = library;
        grpcPort = server.grpcPort();
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", grpcPort)
                .usePlaintext()
                .build();
        configs().publish(publication(STABLE).build());
    }

    Library library() {
        return library;
    }

    /** Processes at new addresses that have connected, and wait for their start. */
    List<CanaryProcess> prepare(int count) throws IOException {
        List<CanaryProcess> prepared = new ArrayList<>();
        while (prepared.size() < count) {
            prepared.add(prepareAt("127.3.%d.%d".formatted(number, processes.size() + 1)));
        }
        return prepared;
    }

    CanaryProcess prepareAt(String ip) throws IOException {
        CanaryProcess process = new CanaryProcess(library, key.getDataId(), ip, grpcPort);
        processes.add(process);
        process.awaitConnected();
        return process;
    }

    /** Processes at new addresses that listen and have registered. */
    List<CanaryProcess> start(int count) throws IOException {
        List<CanaryProcess> started = prepare(count);
        started.forEach(CanaryProcess::start);
        awaitListeners(count);
        return started;
    }

    /** Clients begin to listen in the background. */
    void awaitListeners(int count) {
        polling().until(() -> connections().size() == count);
    }

    /** The address and port of each listener. */
    List<String> connections() {
        return configs()
                .listListeners(
                        ListConfigListenersRequest.newBuilder().setKey(key).build())
                .getListenersList()
                .stream()
                .map(each -> each.getAddress() + ':' + each.getPort())
                .toList();
    }

    List<CanaryProcess> processes() {
        return List.copyOf(processes);
    }

    void rollOut(String content, String steps) {
        configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(publication(content))
                        .setSteps(steps)
                        .build());
    }

    /** Keeps the step however long the test takes. Failures still roll it back. */
    void pause() {
        configs().pauseRollout(PauseRolloutRequest.newBuilder().setKey(key).build());
    }

    void resume() {
        assertThat(status().getState()).as("%s", status()).isEqualTo(Rollout.State.STATE_RUNNING);
        configs().resumeRollout(ResumeRolloutRequest.newBuilder().setKey(key).build());
    }

    Rollout status() {
        return configs().getRollout(GetRolloutRequest.newBuilder().setKey(key).build());
    }

    /** Waits for a condition, or for the end of the rollout. */
    Rollout awaitStatus(Predicate<Rollout> condition) {
        return polling().until(this::status, condition.or(each -> each.getState() != Rollout.State.STATE_RUNNING));
    }

    /** Waits for the end, and checks the version that all clients get then. */
    Rollout awaitEnd(Rollout.Outcome outcome, String stable) {
        Rollout ended = awaitStatus(any -> false);
        assertThat(ended.getOutcome()).as("%s", ended).isEqualTo(outcome);
        assertThat(configs()
                        .get(GetConfigRequest.newBuilder().setKey(key).build())
                        .getContent())
                .isEqualTo(stable);
        return ended;
    }

    @Override
    public void close() throws IOException {
        channel.shutdownNow();
        for (CanaryProcess process : processes) {
            process.close();
        }
    }

    private PublishConfigRequest.Builder publication(String content) {
        return PublishConfigRequest.newBuilder().setKey(key).setContent(content);
    }

    private ConfigGrpc.ConfigBlockingStub configs() {
        return ConfigGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
    }

    private static ConditionFactory polling() {
        return await().atMost(Timeouts.PROCESS).pollInSameThread().pollInterval(Duration.ofMillis(250));
    }
}
