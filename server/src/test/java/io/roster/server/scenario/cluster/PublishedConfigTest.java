// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.ConfigReader;
import io.roster.server.fixture.client.ConfigReader.Response;
import io.roster.server.fixture.client.ConfigReader.Way;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A read that is not marked as stale shows every change that any member has acknowledged before it. */
@Tag("cluster")
class PublishedConfigTest extends Sites {

    private static final int ROUNDS = 12;

    /** No read gives up waiting so early. */
    private static final long SHORT_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(150);

    private List<Site> members = List.of();

    @BeforeEach
    void start() {
        members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of(Setting.LEAVE_GRACE, 0));
    }

    @Test
    void publishesGrayVersionsAndDeletionsShowAtAnotherMemberAtOnce() throws InterruptedException {
        Set<Way> confirmed = EnumSet.noneOf(Way.class);
        for (int round = 0; round < ROUNDS; round++) {
            try (ConfigReader reader = new ConfigReader(members.get(otherMember(round)))) {
                for (Way way : Way.values()) {
                    String name = way + "-" + round;
                    List<Response> responses =
                            changeAndRead(members.get(round % 3), name, () -> reader.read(way, name));
                    if (responses.stream().anyMatch(response -> !response.isStale())) {
                        confirmed.add(way);
                    }
                }
            }
        }
        assertThat(confirmed).as("with reads that were not marked").containsExactly(Way.values());
    }

    @Test
    void aNewWatchBeginsWithWhatAnotherMemberHasJustAcknowledged() throws InterruptedException {
        int judged = 0;
        for (int round = 0; round < 4 * ROUNDS; round++) {
            String content = "limit: " + round;
            members.get(round % 3).publish("a", content);
            Site reader = members.get(otherMember(round));
            boolean wasStale = isStale(reader);
            long startNs = System.nanoTime();

            ConfigEvent first = firstEvent(reader, "a");

            // A watch has no mark. One that has given up waiting, or was stale and did not wait, is not judged.
            if (System.nanoTime() - startNs < SHORT_WAIT_NS && !wasStale && !isStale(reader)) {
                assertThat(first.getConfig().getContent()).isEqualTo(content);
                judged++;
            }
        }
        assertThat(judged).isPositive();
    }

    @Test
    void aMemberThatHasJustLostItsQuorumRespondsAndMarksTheResponse() throws InterruptedException {
        members.get(0).publish("a", "stable-content");
        eventually(() -> assertThat(isStale(members.get(0))).isFalse());

        members.subList(1, 3).stream()
                .map(other -> CompletableFuture.runAsync(other::close, Threads.oneEach("stop")))
                .toList()
                .forEach(CompletableFuture::join);

        ConfigReader reader = opened(new ConfigReader(members.get(0)));
        for (Way way : Way.values()) {
            Response response = reader.read(way, "a");
            assertThat(response.body()).as("%s", way).contains("stable-content");
            assertThat(response.isStale()).as("%s", way).isTrue();
            assertThat(reader.read(way, "absent").isStale()).as("%s", way).isTrue();
        }
    }

    /** The members write in turn, and six rounds have each pair of a writer and another member. */
    private static int otherMember(int round) {
        return (round + 1 + round / 3 % 2) % 3;
    }

    private static List<Response> changeAndRead(Site writer, String name, Supplier<Response> read) {
        writer.publish(name, "stable-content");
        Response stable = currentOrMarked(read.get(), "stable-content");

        writer.configs()
                .publish(Site.publication(name, "gray-content")
                        .setGray("trial")
                        .setRule(ConfigReader.RULE)
                        .build());
        Response gray = currentOrMarked(read.get(), "gray-content");

        writer.delete(name);
        return List.of(stable, gray, currentOrMarked(read.get(), "not (exist|found)"));
    }

    private static Response currentOrMarked(Response response, String pattern) {
        if (!response.isStale()) {
            assertThat(response.body()).as("%s", response.way()).containsPattern(pattern);
        }
        return response;
    }

    private static boolean isStale(Site member) {
        return member.parts().members().readIndex().mayBeStale();
    }

    private static ConfigEvent firstEvent(Site member, String name) throws InterruptedException {
        WatchConfigsRequest request = WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigSelector.newBuilder().setDataId(name))
                .build();
        ClientCall<WatchConfigsRequest, ConfigEvent> call =
                member.configs().getChannel().newCall(ConfigGrpc.getWatchMethod(), CallOptions.DEFAULT);
        ReceivedStream<ConfigEvent> events = new ReceivedStream<>();
        ClientCalls.asyncServerStreamingCall(call, request, events);
        try {
            return events.next();
        } finally {
            call.cancel("the first event has come", null);
        }
    }
}
