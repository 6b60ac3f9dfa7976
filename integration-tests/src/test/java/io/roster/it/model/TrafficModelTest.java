// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.roster.it.fixture.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Random changes on real servers. After each, all readers, {@code explain}, {@code why} and the preceding dry run must
 * agree with the {@link Oracle}. {@code -Droster.model.seeds=20} also runs the seeds that follow {@link Seed}.
 */
@Isolated("it reads the log of all SDK clients in this process")
@Tag("server")
@Tag("gate")
class TrafficModelTest {
    private final Logger sdkLog = (Logger) LoggerFactory.getLogger("io.roster.client.internal.subscription");
    private final List<String> sdkWarnings = new CopyOnWriteArrayList<>();

    @TempDir
    Path folder;

    static LongStream seeds() {
        return LongStream.range(Seed.VALUE, Seed.VALUE + Integer.getInteger("roster.model.seeds", 1));
    }

    /** After a wrong diff the SDK requests the full list, so only its log shows the bug. */
    @BeforeEach
    void readSdkLog() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                sdkWarnings.add(event.getFormattedMessage());
            }
        };
        appender.start();
        sdkLog.addAppender(appender);
        sdkLog.setLevel(Level.WARN);
    }

    @AfterEach
    void restoreSdkLog() {
        sdkLog.detachAndStopAllAppenders();
        sdkLog.setLevel(null);
    }

    /** A sequence keeps only one core busy, so both run at the same time. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aStandaloneServerAndAClusterAgreeWithTheOracle(long seed) {
        CompletableFuture<Void> cluster =
                CompletableFuture.runAsync(() -> run(seed, 3), task -> new Thread(task).start());
        assertAll(() -> run(seed, 1), cluster::join);
    }

    @Test
    void aNacosSubscriberOfOneClusterLearnsThatProtectionBeginsAndEnds() {
        try (Site site = new Site(folder, 1)) {
            site.start();
            Server server = site.server(0);
            String service = Requests.service("test");
            String dead = "{ip: '127.0.8.1', port: 1, cluster: 'x', healthy: false}";
            server.call("Registry/RegisterInstance", "{%s, instance: %s}".formatted(service, dead))
                    .json();
            try (Readers readers = new Readers(server, new Consumer("test", "", "x", false, false))) {
                for (double threshold : List.of(0.5, 0.0, 0.5)) {
                    server.call("Operator/SetService", "{%s, protectionThreshold: %s}".formatted(service, threshold))
                            .json();
                    Site.eventually(() -> assertThat(readers.nacos()
                                    .latest()
                                    .at("/hosts/0/healthy")
                                    .asBoolean())
                            .isEqualTo(threshold > 0));
                }
            }
        }
    }

    private void run(long seed, int servers) {
        try (Site site = new Site(folder, servers);
                Sequence sequence = new Sequence(site, 10 * seed + servers)) {
            try {
                site.start();
                sequence.run();
                assertThat(sdkWarnings).noneMatch(warning -> warning.contains("does not match"));
            } catch (InterruptedException | RuntimeException | AssertionError failure) {
                throw new AssertionError(
                        "-Droster.seed=%d fails after these steps:%n%s%n%s".formatted(seed, sequence, failure),
                        failure);
            }
        }
    }
}
