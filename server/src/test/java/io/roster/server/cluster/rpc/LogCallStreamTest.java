// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogCallStreamTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final LogCall CALL = LogCall.newBuilder().setLead("any").build();

    /** The answers to the calls that the member has received. */
    private final List<CompletableFuture<LogAnswer>> answers = new CopyOnWriteArrayList<>();

    private volatile boolean knowsStreams = true;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new DurableLogGrpc.DurableLogImplBase() {
                    @Override
                    public StreamObserver<LogCall> calls(StreamObserver<LogAnswer> response) {
                        return knowsStreams
                                ? LogAnswerStream.accept(
                                        (ServerCallStreamObserver<LogAnswer>) response, call -> receive())
                                : super.calls(response);
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    private CompletableFuture<LogAnswer> receive() {
        CompletableFuture<LogAnswer> answer = new CompletableFuture<>();
        answers.add(answer);
        return answer;
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    /** Makes a call as soon as the stream is accepted. */
    private static CompletableFuture<LogAnswer> call(LogCallStream stream, long timeoutMs) {
        List<CompletableFuture<LogAnswer>> made = new ArrayList<>();
        eventually(() -> {
            CompletableFuture<LogAnswer> answer = stream.call(CALL, timeoutMs);
            return answer != null && made.add(answer);
        });
        return made.get(0);
    }

    @Test
    void eachCallGetsItsOwnAnswerOrFailureInAnyOrder() {
        LogCallStream stream = LogCallStream.open(channel);
        CompletableFuture<LogAnswer> first = call(stream, PATIENCE.toMillis());
        CompletableFuture<LogAnswer> second = call(stream, PATIENCE.toMillis());
        eventually(() -> answers.size() == 2);

        answers.get(1).complete(LogAnswer.newBuilder().setLead("second").build());
        assertThat(second)
                .succeedsWithin(PATIENCE)
                .extracting(LogAnswer::getLead)
                .isEqualTo("second");
        assertThat(first).isNotDone();

        answers.get(0).completeExceptionally(new IOException("no such log"));
        assertThat(first).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("UNAVAILABLE: no such log");
        assertThat(stream.hasEnded()).isFalse();
    }

    @Test
    void aLateCallEndsTheStreamWithAllItsCalls() {
        LogCallStream stream = LogCallStream.open(channel);
        CompletableFuture<LogAnswer> patient = call(stream, Duration.ofHours(1).toMillis());
        CompletableFuture<LogAnswer> late = call(stream, 0);

        assertThat(late).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("did not respond in time");
        assertThat(patient).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("did not respond in time");
        assertThat(stream.call(CALL, 1)).isNull();
    }

    @Test
    void theCallsFailWhenTheMemberEnds() {
        LogCallStream stream = LogCallStream.open(channel);
        CompletableFuture<LogAnswer> answer = call(stream, Duration.ofHours(1).toMillis());

        server.shutdownNow();

        eventually(answer::isCompletedExceptionally);
        assertThat(stream.hasEnded()).isTrue();
    }

    @Test
    void aMemberWorksOnEightCallsAtOnce() {
        LogCallStream stream = LogCallStream.open(channel);
        List<CompletableFuture<LogAnswer>> calls = IntStream.range(0, 20)
                .mapToObj(i -> call(stream, PATIENCE.toMillis()))
                .toList();
        eventually(() -> answers.size() >= 8);
        assertThat(answers).hasSize(8);

        eventually(() -> {
            answers.forEach(answer -> answer.complete(LogAnswer.getDefaultInstance()));
            return calls.stream().allMatch(CompletableFuture::isDone);
        });
        assertThat(calls).noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void nothingIsSentToAMemberThatRejectsTheStream() {
        knowsStreams = false;
        LogCallStream stream = LogCallStream.open(channel);

        assertThat(stream.call(CALL, 1)).isNull();
        eventually(stream::hasEnded);
    }
}
