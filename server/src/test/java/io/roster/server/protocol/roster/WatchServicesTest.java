// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.WatchServicesRequest;
import io.roster.proto.v1.WatchServicesResponse;
import io.roster.server.core.model.Limits;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The call Registry.WatchServices. */
class WatchServicesTest {
    private static final WatchServicesRequest DEFAULT_GROUP = WatchServicesRequest.getDefaultInstance();
    private static final String ADDRESS = "10.0.0.1:80";

    private final TestNode node = TestNode.withLoops(2);
    private final StreamClient provider = node.provider("shop");

    @AutoClose
    private final NativeWireServer wire = new NativeWireServer(node);

    @Test
    void itSendsTheServicesOfItsGroupAndThenEachChange() {
        provider.registers("orders", ADDRESS);
        var watch = watch(wire, DEFAULT_GROUP);
        var ofOtherGroup = watch(wire, DEFAULT_GROUP.toBuilder().setGroup("g").build());
        var ofOtherNamespace =
                watch(wire, DEFAULT_GROUP.toBuilder().setNamespace("n").build());

        provider.registers("payments", ADDRESS);
        node.settle();
        provider.registers("payments", "10.0.0.2:80");
        provider.deregistersAll("orders");
        node.settle();

        assertThat(texts(watch))
                .containsExactly("+[orders] -[] complete", "+[payments] -[] complete", "+[] -[orders] complete");
        assertThat(texts(ofOtherGroup)).containsExactly("+[] -[] complete");
        assertThat(texts(ofOtherNamespace)).containsExactly("+[] -[] complete");
    }

    @Test
    void tenThousandNamesComeInPartsAndOnlyTheLastIsComplete() {
        register(10_000);

        var watch = watch(wire, DEFAULT_GROUP);
        node.advance(100);

        List<WatchServicesResponse> parts = watch.messages();
        assertThat(parts.stream().flatMap(part -> part.getAddedList().stream()).distinct())
                .hasSize(10_000);
        assertThat(parts.subList(0, parts.size() - 1)).allMatch(part -> part.getMore() && !part.getComplete());
        assertThat(parts).last().matches(part -> !part.getMore() && part.getComplete());
    }

    @Test
    void aSlowConsumerDoesNotGetServicesThatHaveDisappearedAgain() {
        var watch = wire.sends(RegistryGrpc.getWatchServicesMethod(), DEFAULT_GROUP, 1);
        provider.registers("passing", ADDRESS);
        provider.registers("staying", ADDRESS);
        node.settle();
        provider.deregistersAll("passing");
        node.settle();

        watch.reads(10);
        node.settle();

        assertThat(texts(watch)).containsExactly("+[] -[] complete", "+[staying] -[] complete");
    }

    @Test
    void nothingIsRemovedOrCompleteDuringTheStartupGrace() {
        TestNode started = new TestNode(2, Limits.DEFAULT, 10_000);
        try (NativeWireServer server = new NativeWireServer(started)) {
            StreamClient early = started.provider("shop");
            early.registers("orders", ADDRESS);
            var watch = watch(server, DEFAULT_GROUP);
            early.deregistersAll("orders");
            started.advance(1_000);
            assertThat(texts(watch)).containsExactly("+[orders] -[]");

            started.advance(10_000);

            assertThat(texts(watch)).containsExactly("+[orders] -[]", "+[] -[orders] complete");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"behind", "without a quorum"})
    void aStaleMemberRemovesNothingUntilItHasCaughtUp(String condition) {
        AtomicBoolean isStale = new AtomicBoolean();
        node.registry()
                .lists()
                .states()
                .watchCluster(
                        () -> isStale.get() && condition.equals("behind"),
                        () -> isStale.get() && !condition.equals("behind"));
        provider.registers("orders", ADDRESS);
        var earlier = watch(wire, DEFAULT_GROUP);

        isStale.set(true);
        provider.deregistersAll("orders");
        var later = watch(wire, DEFAULT_GROUP);
        node.advance(2_000);
        assertThat(texts(earlier)).containsExactly("+[orders] -[] complete");
        assertThat(texts(later)).containsExactly("+[] -[]");

        isStale.set(false);
        node.advance(1_000);
        assertThat(texts(earlier)).endsWith("+[] -[orders] complete");
        assertThat(texts(later)).containsExactly("+[] -[]", "+[] -[] complete");
    }

    @Test
    void theNamesFollowThePermissions(@TempDir Path folder) throws IOException {
        ApiToken token = ApiToken.random();
        try (TestAccess access = new TestAccess(folder, new UsersText().token(token, "gateway", "read public orders"));
                NativeWireServer server = NativeWireServer.secured(node, access.control())) {
            provider.registers("orders", ADDRESS);
            provider.registers("payments", ADDRESS);
            var watch = server.receives(token, RegistryGrpc.getWatchServicesMethod(), DEFAULT_GROUP);
            provider.registers("salaries", ADDRESS);
            node.settle();

            access.becomes(new UsersText().token(token, "gateway", "read public payments"));
            node.settle();
            access.becomes(new UsersText().token(token, "gateway", "read other"));
            node.settle();

            assertThat(texts(watch)).containsExactly("+[orders] -[] complete", "+[payments] -[orders] complete");
            assertThat(watch.end()).extracting(Status::getCode).isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void aWatchIsChargedForItsNamesAndEndsWhenTheyDoNotFit() {
        register(1_000);
        var first = watch(wire, DEFAULT_GROUP);
        assertThat(node.listening().used()).isBetween(50_000L, 60_000L);
        long ofOthers = node.listening().max() - 70_000;
        node.listening().count("others", ofOthers);

        var second = watch(wire, DEFAULT_GROUP);
        assertThat(second.messages()).isEmpty();
        assertThat(second.end()).extracting(Status::getCode).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(first.end()).isNull();

        register(2_000);
        assertThat(first.end()).extracting(Status::getCode).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(node.listening().used()).isEqualTo(ofOthers);
    }

    @Test
    void aCancelledWatchHoldsNothing() {
        register(10);
        watch(wire, DEFAULT_GROUP).cancels();
        register(20);

        assertThat(node.listening().used()).isZero();
    }

    @Test
    void anInvalidGroupIsRejected() {
        var watch = watch(wire, DEFAULT_GROUP.toBuilder().setGroup("*").build());

        assertThat(watch.end()).extracting(Status::getCode).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    private void register(int count) {
        IntStream.range(0, count).forEach(index -> provider.registers("service-" + index, ADDRESS));
        node.settle();
    }

    private static ReceivedMessages<WatchServicesResponse> watch(
            NativeWireServer server, WatchServicesRequest request) {
        server.node().settle();
        return server.receives(RegistryGrpc.getWatchServicesMethod(), request);
    }

    private static List<String> texts(ReceivedMessages<WatchServicesResponse> watch) {
        return watch.messages().stream()
                .map(each -> "+" + each.getAddedList() + " -" + each.getRemovedList()
                        + (each.getComplete() ? " complete" : ""))
                .toList();
    }
}
