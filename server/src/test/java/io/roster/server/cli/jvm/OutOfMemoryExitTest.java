// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import io.roster.server.cli.logging.Logging;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Processes that really run out of memory. */
class OutOfMemoryExitTest {

    /** A program whose daemon thread takes all memory. Without the exit it would run for ever. */
    static final class Greedy {

        private Greedy() {}

        public static void main(String[] args) throws InterruptedException {
            Logging.start(Level.DEBUG);
            OutOfMemoryExit.install();
            if (args[0].equals("unread")) {
                for (int i = 0; i < 1_000; i++) {
                    LoggerFactory.getLogger("io.roster.Greedy").debug("{}", "x".repeat(1_000));
                }
            }
            Thread greedy = new Thread(() -> take(args[0].equals("caught")));
            greedy.setDaemon(true);
            greedy.start();
            new CountDownLatch(1).await();
        }

        private static void take(boolean isCaught) {
            try {
                Object[] held = {};
                while (true) {
                    held = new Object[] {held, new byte[1 << 20]};
                }
            } catch (OutOfMemoryError failure) {
                if (!isCaught) {
                    throw failure;
                }
                java.util.logging.Logger.getLogger("io.grpc.Test")
                        .log(java.util.logging.Level.WARNING, "caught", failure);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"uncaught", "caught", "unread"})
    void aProcessWithoutMemoryEndsEvenIfItsOutputIsNotRead(String how) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Greedy.class.getName(),
                        how)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("has ended").isTrue();
            assertThat(process.exitValue()).isEqualTo(3);
            if (!how.equals("unread")) {
                assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                        .contains("roster-server: out of memory");
            }
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aServerWithoutMemoryForBuffersGoesOn() {
        AtomicBoolean hasEnded = new AtomicBoolean();
        OutOfMemoryExit watching = new OutOfMemoryExit(() -> hasEnded.set(true));
        Throwable failure = catchThrowable(() -> ByteBuffer.allocateDirect(Integer.MAX_VALUE));
        assertThat(failure).isInstanceOf(OutOfMemoryError.class);
        watching.uncaughtException(new Thread("reader"), new IllegalStateException(failure));
        // Netty counts direct memory itself on newer JDKs.
        watching.uncaughtException(
                new Thread("reader"),
                new OutOfMemoryError(
                        "failed to allocate 2097152 byte(s) of direct memory (used: 67108864, max: 67108864)"));
        assertThat(hasEnded).isFalse();
        watching.uncaughtException(new Thread("reader"), new OutOfMemoryError("Java heap space"));
        assertThat(hasEnded).isTrue();
    }
}
