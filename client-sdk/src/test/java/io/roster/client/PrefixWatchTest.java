// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static io.roster.client.ScriptedConfigs.event;
import static io.roster.client.ScriptedConfigs.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterException.Code;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@link Configs#watchPrefix}, against a server whose events the test writes. */
final class PrefixWatchTest {
    private final TestNetwork network = new TestNetwork();
    private final ScriptedConfigs server = new ScriptedConfigs(network);
    private final Deque<Runnable> listenerTasks = new ArrayDeque<>();
    private final List<String> calls = new ArrayList<>();

    @AfterEach
    void stop() {
        network.close();
    }

    @Test
    void theWatchReturnsWhenTheListenerHasHadAllConfigurations() {
        var watch = watch(builder -> builder.listenerExecutor(listenerTasks::add));
        server.send(event(version("a", 1, "1")));
        runListeners();
        server.push(version("b", 2, "2"));
        assertThat(watch).isNotDone();

        runListeners();

        network.answer(watch);
        assertThat(calls).containsExactly("a=1", "b=2");
    }

    @Test
    void anEmptyServerIsACompleteState() {
        var watch = watch(builder -> builder);
        server.send(ConfigEvent.newBuilder());

        assertThat(network.answer(watch)).isNotNull();
    }

    @Test
    void aCompleteStateRemovesWhatItLacksAndRepeatsNothing() {
        watchAAndB();
        server.breakWatch();
        assertThat(server.requests.getLast().getResyncRevision()).isEqualTo(2);

        server.send(event(version("a", 1, "1")).setResync(true));
        assertThat(calls).isEmpty();
        server.push(version("c", 3, "3"));

        assertThat(calls).containsExactly("c=3", "b removed");
    }

    @Test
    void aStateThatBreaksOffRemovesNothing() {
        watchAAndB();
        server.breakWatch();
        server.send(event(version("a", 1, "1")).setResync(true));

        server.breakWatch();
        server.push(version("a", 1, "1"));

        assertThat(calls).isEmpty();
    }

    @Test
    void aServerThatIsBehindOrHasStartedEmptyRemovesNothing() {
        watchAAndB();
        server.breakWatch();

        server.send(ConfigEvent.newBuilder().setRevision(2).setUnconfirmed(true));
        server.push(version("c", 1, "3"));

        assertThat(calls).containsExactly("c=3");
    }

    @Test
    void aConfigurationThatCannotBeDecryptedStays() {
        watchAAndB();
        server.breakWatch();

        server.send(ConfigEvent.newBuilder()
                .setResync(true)
                .setFailure(
                        ConfigFailure.newBuilder().setKey(version("b", 2, "").getKey())));
        server.push(version("a", 1, "1"));

        assertThat(calls).isEmpty();
    }

    @Test
    void ciphertextIsWithheldAndRejected() {
        watchAAndB();

        server.push(version("a", 3, "roster-sealed.v1.abc").setLacksSecretsGrant(true));

        assertThat(calls).isEmpty();
        assertThat(server.reports.getLast().getError()).contains("secrets grant");
    }

    @Test
    void aLateResponseDoesNotReplaceANewerVersion() {
        watchAAndB();
        server.push(version("a", 3, "").clearContent());
        server.push(version("a", 4, "small"));

        server.answerRead(version("a", 3, "large"));

        assertThat(calls).containsExactly("a=small");
    }

    @Test
    void largeContentsAreRequestedOneAtATimeAndOnlyOnce() {
        var watch = watch(builder -> builder);
        server.send(event(version("a", 1, "").clearContent()));
        server.push(version("b", 2, "").clearContent());
        assertThat(server.reads).hasSize(1);
        server.answerRead(version("a", 1, "large"));
        assertThat(watch).isNotDone();
        server.answerRead(version("b", 2, "larger"));
        network.answer(watch);

        server.breakWatch();
        server.push(version("b", 2, "").clearContent());

        assertThat(server.reads).isEmpty();
        assertThat(calls).containsExactly("a=large", "b=larger");
    }

    @Test
    void aSlowListenerGetsOnlyTheLatestState() {
        var unused = watch(builder -> builder.listenerExecutor(listenerTasks::add));

        server.push(version("a", 1, "1"));
        server.push(version("b", 2, "2"));
        server.push(version("a", 3, "3"));
        server.push(version("b", 4, "").setRemoved(true));
        runListeners();

        assertThat(calls).containsExactly("a=3");
    }

    @Test
    void manyVersionsAreReportedInFewRequests() {
        watchMany(600);

        assertThat(server.reports).hasSizeLessThan(6);
        assertThat(server.reports.stream()
                        .mapToInt(report -> 1 + report.getAlsoAppliedCount())
                        .sum())
                .isEqualTo(600);
    }

    @Test
    void anOldServerGetsEachReportAlone() {
        server.takesSeveralReports = false;

        watchMany(10);

        assertThat(server.reports)
                .extracting(report -> report.getKey().getDataId())
                .hasSize(10)
                .doesNotHaveDuplicates();
    }

    @Test
    void closingTheClientIsAnnouncedSoThatARolloutSeesNoCrash() {
        RosterClient client = network.client("a:1");
        var unusedWatch = client.asyncConfigs().watchPrefixAsync("", (name, config) -> {});
        server.push(version("a", 1, "1"));

        var unused = client.disconnect();
        network.run();

        assertThat(server.reports.getLast().getLeaving()).isTrue();
        assertThat(server.watches.getLast().isCancelled()).isTrue();
    }

    @Test
    void withoutAResponseTheWatchFailsOrContinuesOffline() {
        assertThat(network.failureOf(watch(builder -> builder), TestNetwork.TIMEOUT_MS)
                        .code())
                .isEqualTo(Code.TIMEOUT);
        assertThat(server.watches.getLast().isCancelled()).isTrue();

        var watch = watch(RosterClientBuilder::subscribeOffline);
        network.advance(TestNetwork.TIMEOUT_MS);
        network.answer(watch);
        server.push(version("a", 1, "1"));
        assertThat(calls).containsExactly("a=1");
    }

    private CompletableFuture<Subscription> watch(UnaryOperator<RosterClientBuilder> builder) {
        return network.client(builder, "a:1")
                .asyncConfigs()
                .watchPrefixAsync(
                        "",
                        (name, config) -> calls.add(name.dataId()
                                + config.map(found -> "=" + found.content()).orElse(" removed")));
    }

    private void watchAAndB() {
        var watch = watch(builder -> builder);
        server.send(event(version("a", 1, "1")));
        server.push(version("b", 2, "2"));
        network.answer(watch);
        calls.clear();
    }

    private void watchMany(int count) {
        var unused = watch(builder -> builder);
        server.send(IntStream.rangeClosed(1, count)
                .mapToObj(i -> event(version("c" + i, i, "x")))
                .toArray(ConfigEvent.Builder[]::new));
    }

    private void runListeners() {
        while (!listenerTasks.isEmpty()) {
            listenerTasks.remove().run();
        }
        network.run();
    }
}
