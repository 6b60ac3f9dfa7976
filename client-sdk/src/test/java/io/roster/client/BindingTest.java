// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static io.roster.client.ScriptedConfigs.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.roster.client.RosterException.Code;
import io.roster.proto.v1.ConfigEvent;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@link Configs#bind}, on a manual clock. */
final class BindingTest {
    private final TestNetwork network = new TestNetwork();
    private final ScriptedConfigs server = new ScriptedConfigs(network);
    private final Deque<Runnable> listenerTasks = new ArrayDeque<>();

    @AfterEach
    void stop() {
        network.close();
    }

    @Test
    void bindReturnsOnlyWhenTheParserHasAcceptedAVersion() {
        var bound = bind(builder -> builder.listenerExecutor(listenerTasks::add));
        server.push(version("limit", 1, "7"));
        assertThat(bound).isNotDone();

        listenerTasks.remove().run();

        assertThat(network.answer(bound).get()).isEqualTo(7);
    }

    @Test
    void aRejectedFirstVersionFailsAndIsReportedBeforeTheWatchEnds() {
        var bound = bind(builder -> builder);
        server.push(version("limit", 1, "ten"));

        RosterException failure = network.failure(bound);

        assertThat(failure.code()).isEqualTo(Code.FAILED_PRECONDITION);
        assertThat(failure)
                .hasMessageContainingAll("limit", "revision 1")
                .hasCauseInstanceOf(NumberFormatException.class);
        runUntilTheWatchEnds();
        assertThat(server.reports.getLast().getError()).contains("ten");
        assertThat(server.reports.getLast().getLeaving()).isTrue();
    }

    @Test
    void aSecondBindingWaitsUntilTheStreamHasThePresentVersion() {
        var bound = bindAgain();
        server.answerRead(version("limit", 3, "9"));
        server.push(version("limit", 2, "8"));
        server.answerRead(version("limit", 3, "9"));
        assertThat(bound).isNotDone();

        server.push(version("limit", 3, "9"));
        server.answerRead(version("limit", 3, "9"));

        assertThat(network.answer(bound).get()).isEqualTo(9);
        assertThat(server.watches).hasSize(1);
    }

    @Test
    void aSecondBindingTakesTheKnownVersionIfItsReadFails() {
        var bound = bindAgain();

        server.reads.remove().onError(Status.RESOURCE_EXHAUSTED.asException());

        assertThat(network.answer(bound).get()).isEqualTo(7);
        assertThat(server.watches.getLast().isCancelled()).isFalse();
    }

    @Test
    void aSecondBindingTakesTheKnownVersionIfTheServerIsSilent() {
        var bound = bindAgain();

        network.advance(TestNetwork.TIMEOUT_MS);

        assertThat(network.answer(bound).get()).isEqualTo(7);
    }

    @Test
    void aMissingConfigurationFailsWithoutARejection() {
        var bound = bind(builder -> builder);
        server.send(ConfigEvent.newBuilder());

        assertThat(network.failure(bound).code()).isEqualTo(Code.NOT_FOUND);
        runUntilTheWatchEnds();
        assertThat(server.reports).allMatch(report -> report.getError().isEmpty());
    }

    @Test
    void aDefaultReplacesNeitherRejectedContentNorAServer() {
        AsyncConfigs configs =
                network.client(RosterClientBuilder::subscribeOffline, "a:1").asyncConfigs();

        assertThat(network.failureOf(configs.bindAsync("silent", Integer::valueOf, 1), TestNetwork.TIMEOUT_MS)
                        .code())
                .isEqualTo(Code.TIMEOUT);

        var bound = configs.bindAsync("limit", Integer::valueOf, 1);
        server.push(version("limit", 1, "ten"));
        assertThat(network.failure(bound).code()).isEqualTo(Code.FAILED_PRECONDITION);
    }

    @Test
    void aParserThatDoesNotRunTimesOut() {
        var bound = bind(builder -> builder.listenerExecutor(listenerTasks::add));
        server.push(version("limit", 1, "7"));

        assertThat(network.failureOf(bound, TestNetwork.TIMEOUT_MS)).hasMessageContainingAll("TIMEOUT", "parser");
        runUntilTheWatchEnds();
    }

    @Test
    void closingTheClientEndsTheWaitForTheParser() {
        RosterClient client = network.client(builder -> builder.listenerExecutor(listenerTasks::add), "a:1");
        var bound = client.asyncConfigs().bindAsync("limit", Integer::valueOf);
        server.push(version("limit", 1, "7"));

        var unused = client.disconnect();

        assertThat(network.failureOf(bound, 4_000).code()).isEqualTo(Code.CLOSED);
    }

    @Test
    void nullRejectsAVersion() {
        var bound = network.client("a:1").asyncConfigs().bindAsync("limit", Map.of("on", true)::get);
        server.push(version("limit", 1, "of"));

        assertThat(network.failure(bound)).hasMessageContaining("returned null");
    }

    @Test
    void theFailureOfAParserQuotesNoSecret() {
        var bound = bind(builder -> builder);
        server.push(version("limit", 1, "hunter2").setHoldsSecrets(true));

        RosterException failure = network.failure(bound);

        assertThat(failure + " " + failure.getCause() + server.reports)
                .contains("NumberFormatException")
                .doesNotContain("hunter2");
        assertThat(failure.getCause()).hasNoCause();
    }

    @Test
    void aParserGetsNoCiphertextThatIsLeftToListeners() {
        var bound = bind(builder -> builder.ciphertext(CiphertextPolicy.LISTENER_DECIDES));
        server.push(version("limit", 1, "7").setLacksSecretsGrant(true));

        assertThat(network.failure(bound).code()).isEqualTo(Code.PERMISSION_DENIED);
    }

    @Test
    void aPlainListenerThatFailsOnADeletionDoesNotRejectIt() {
        var unused = network.client("a:1").asyncConfigs().watchAsync("limit", config -> {
            if (config.isEmpty()) {
                throw new IllegalStateException("missing");
            }
        });
        server.push(version("limit", 1, "7"));

        server.push(version("limit", 2, "").setRemoved(true));

        assertThat(server.reports).allMatch(report -> report.getError().isEmpty());
    }

    @Test
    void streamsLeaveRoomForOtherCallsOnTheConnection() {
        AsyncConfigs configs = network.client("a:1").asyncConfigs();
        for (int i = 0; i < 9_900; i++) {
            var unused = configs.bindAsync("limit-" + i, Integer::valueOf);
        }

        assertThat(network.failure(configs.bindAsync("limit", Integer::valueOf)))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "watchPrefix");
    }

    @Test
    void anApplicationsOwnImplementationFailsClearly() {
        Configs own = (Configs) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Configs.class}, InvocationHandler::invokeDefault);

        assertThatThrownBy(() -> own.bind("limit", Integer::valueOf)).hasMessageContainingAll("UNIMPLEMENTED", "bind");
    }

    private CompletableFuture<BoundConfig<Integer>> bind(UnaryOperator<RosterClientBuilder> builder) {
        return network.client(builder, "a:1").asyncConfigs().bindAsync("limit", Integer::valueOf);
    }

    /** Binds a name of which the client has revision 1 already. */
    private CompletableFuture<BoundConfig<Integer>> bindAgain() {
        AsyncConfigs configs = network.client("a:1").asyncConfigs();
        var unused = configs.bindAsync("limit", Integer::valueOf);
        server.push(version("limit", 1, "7"));
        CompletableFuture<BoundConfig<Integer>> second = configs.bindAsync("limit", Integer::valueOf);
        network.run();
        return second;
    }

    /** The thread that fails the future takes the subscription back afterwards. */
    private void runUntilTheWatchEnds() {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!server.watches.getLast().isCancelled() && System.nanoTime() - endNanos < 0) {
            network.run();
        }
        assertThat(server.watches.getLast().isCancelled()).isTrue();
    }
}
