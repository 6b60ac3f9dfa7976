// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.client.AcknowledgingConfigListener.Acknowledgement;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.AcknowledgeConfigResponse;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a client reports about configurations, to a server whose responses the test delays or fails. */
final class ConfigReportsTest {
    private static final ConfigName NAME = ConfigName.of("a.yaml");

    private record Report(AcknowledgeConfigRequest request, StreamObserver<AcknowledgeConfigResponse> response) {
        void confirm() {
            response.onNext(AcknowledgeConfigResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    private record Watch(WatchConfigsRequest request, ServerCallStreamObserver<ConfigEvent> events) {}

    private final TestNetwork network = new TestNetwork();
    private final Deque<Report> reports = new ArrayDeque<>();
    private final Deque<Watch> watches = new ArrayDeque<>();
    private RosterClient client;

    @BeforeEach
    void start() {
        var configs = new ConfigGrpc.ConfigImplBase() {
            @Override
            public void watch(WatchConfigsRequest request, StreamObserver<ConfigEvent> events) {
                watches.add(new Watch(request, (ServerCallStreamObserver<ConfigEvent>) events));
                events.onNext(ConfigEvent.getDefaultInstance());
            }

            @Override
            public void acknowledge(
                    AcknowledgeConfigRequest request, StreamObserver<AcknowledgeConfigResponse> response) {
                reports.add(new Report(request, response));
            }
        };
        network.start("a:1", new FakeServer().bindService(), configs.bindService());
        client = network.client("a:1");
        subscribe(config -> config.map(Config::content).ifPresent(Integer::parseInt));
    }

    @AfterEach
    void stop() {
        network.close();
    }

    private void subscribe(ConfigListener listener) {
        var subscribed = CompletableFuture.runAsync(() -> client.configs().subscribe(NAME, listener));
        while (!subscribed.isDone()) {
            network.run();
        }
        network.answer(subscribed);
    }

    private void push(long revision, String content) {
        watches.getLast()
                .events()
                .onNext(ConfigEvent.newBuilder()
                        .setRevision(revision)
                        .setConfig(
                                Configuration.newBuilder().setRevision(revision).setContent(content))
                        .build());
        network.run();
    }

    private Report onlyReport(long revision, String error) {
        network.run();
        assertThat(reports).hasSize(1);
        Report report = reports.remove();
        assertThat(report.request().getWatchId())
                .isNotZero()
                .isEqualTo(watches.getLast().request().getWatchId());
        assertThat(report.request().getRevision()).isEqualTo(revision);
        assertThat(report.request().getError()).matches(error);
        return report;
    }

    @Test
    void eachRevisionIsReportedAfterTheOneBefore() {
        push(1, "1O");
        push(2, "10");
        onlyReport(1, ".*NumberFormatException.*1O.*").confirm();
        onlyReport(2, "").confirm();

        push(3, "10");
        onlyReport(3, "");
    }

    @Test
    void aContentIsAppliedOnlyWhenAllListenersSaySo() {
        Deque<Acknowledgement> open = new ArrayDeque<>();
        subscribe((AcknowledgingConfigListener) (config, acknowledgement) -> open.add(acknowledgement));
        push(1, "1");
        Acknowledgement outdated = open.getLast();
        push(2, "2");
        outdated.rejected("late");
        network.run();
        assertThat(reports).isEmpty();

        open.getLast().applied();
        onlyReport(2, "");
    }

    @Test
    void aRestartThatARemovalNeedsIsReportedWithoutARevision() {
        subscribe((AcknowledgingConfigListener)
                (config, report) -> report.needsRestart(config.isEmpty() ? List.of("path") : List.of()));
        push(1, "1");
        onlyReport(1, "").confirm();

        watches.getLast()
                .events()
                .onNext(ConfigEvent.newBuilder()
                        .setRevision(2)
                        .setConfig(Configuration.newBuilder().setRevision(2).setRemoved(true))
                        .build());

        assertThat(onlyReport(0, "").request().getRestartPropertiesList()).containsExactly("path");
    }

    @Test
    void thePropertiesThatNeedARestartAreThoseOfAllListeners() {
        Deque<Acknowledgement> open = new ArrayDeque<>();
        subscribe(
                (AcknowledgingConfigListener) (config, acknowledgement) -> acknowledgement.needsRestart(List.of("p1")));
        subscribe((AcknowledgingConfigListener) (config, acknowledgement) -> open.add(acknowledgement));
        push(1, "1");
        open.getLast()
                .needsRestart(IntStream.range(0, 99).mapToObj(i -> "p" + i).toList());
        Report first = onlyReport(1, "");
        assertThat(first.request().getRestartPropertiesList()).hasSize(10).startsWith("p1", "p0", "p2");
        first.confirm();

        open.getLast().applied();
        Report second = onlyReport(1, "");
        assertThat(second.request().getRestartPropertiesList()).containsExactly("p1");
        second.confirm();

        push(2, "1O");
        assertThat(onlyReport(2, ".*1O.*").request().getRestartPropertiesList()).isEmpty();
    }

    @Test
    void overriddenPropertiesAreMergedAndARestartIsInheritedOnlyIfNoListenerCausesOne() {
        Deque<Acknowledgement> open = new ArrayDeque<>();
        subscribe((AcknowledgingConfigListener) (config, acknowledgement) ->
                acknowledgement.accepted(new UnusedProperties(List.of("port"), true, Map.of("limit", "file"))));
        subscribe((AcknowledgingConfigListener) (config, acknowledgement) -> open.add(acknowledgement));
        push(1, "1");
        Map<String, String> many = IntStream.range(0, 99).boxed().collect(Collectors.toMap(i -> "p" + i, i -> "env"));
        open.getLast().accepted(new UnusedProperties(List.of(), false, many));
        Report first = onlyReport(1, "");
        assertThat(first.request().getRestartInherited()).isTrue();
        assertThat(first.request().getOverriddenPropertiesMap()).hasSize(10).containsKeys("limit", "p0");
        first.confirm();

        open.getLast().needsRestart(List.of("pool"));
        Report second = onlyReport(1, "");
        assertThat(second.request().getRestartInherited()).isFalse();
        assertThat(second.request().getOverriddenPropertiesMap()).isEqualTo(Map.of("limit", "file"));
    }

    @Test
    void aReportIsRepeatedAfterAFailureAndOnANewWatch() {
        push(1, "1");
        onlyReport(1, "").response().onError(Status.UNAVAILABLE.asException());
        network.advance(1_000);
        onlyReport(1, "").confirm();

        watches.getLast().events().onError(Status.UNAVAILABLE.asException());
        network.advance(1_000);
        onlyReport(1, "").response().onError(Status.NOT_FOUND.asException());
        network.advance(60_000);
        assertThat(reports).isEmpty();
    }

    @Test
    void closingIsAnnouncedBeforeTheWatchEndsButDoesNotWaitForLong() {
        CompletableFuture<Void> closed = client.disconnect();

        assertThat(onlyReport(0, "").request().getLeaving()).isTrue();
        assertThat(watches.getLast().events().isCancelled()).isFalse();
        network.advance(Session.LEAVE_TIMEOUT_MS);
        assertThat(watches.getLast().events().isCancelled()).isTrue();
        assertThat(closed).isDone();
    }
}
