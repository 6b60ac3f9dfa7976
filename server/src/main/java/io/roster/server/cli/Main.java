// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import ch.qos.logback.classic.Level;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.RosterServer;
import io.roster.server.admin.api.ServerVersion;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.jvm.ClassArchive;
import io.roster.server.cli.jvm.JvmCheck;
import io.roster.server.cli.jvm.NameCache;
import io.roster.server.cli.jvm.NettyProperties;
import io.roster.server.cli.jvm.OutOfMemoryExit;
import io.roster.server.cli.jvm.Systemd;
import io.roster.server.cli.jvm.UnusedHeap;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.Threads;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.text.Text;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The entry point: runs a command, or a server until the process is stopped. */
public final class Main {

    private static final int EXIT_FAILED = 1;
    private static final int EXIT_INVALID = 2;

    /** The exit code of a process that SIGTERM has ended: 128 and the number of the signal. */
    private static final int EXIT_STOPPED = 143;

    /** Enough to save the state of a large registry. */
    private static final long MIN_SHUTDOWN_MS = 5_000;

    // File types, as stat(2) names them.
    private static final int S_IFMT = 0xf000;
    private static final int S_IFIFO = 0x1000;
    private static final int S_IFSOCK = 0xc000;

    private Main() {}

    /** Runs the server or a command. The exit code is 2 if the settings are invalid, and 1 if the server cannot use its port or data. */
    public static void main(String[] args) throws InterruptedException {
        try {
            List<String> arguments = ClientCommands.commandFirst(ProcessArguments.recover(List.of(args)));
            boolean startsServer = startsServer(arguments);
            if (startsServer || arguments.get(0).equals("demo")) {
                requireSuitableJvm();
            }
            if (startsServer) {
                NameCache.shorten();
                List<String> options = arguments.subList(arguments.indexOf("server") == 0 ? 1 : 0, arguments.size());
                List<String> warnings = new ArrayList<>();
                serve(
                        CommandLineConfig.gather(
                                new CommandLine(CommandLineConfig.spec()).parseArgs(options.toArray(new String[0])),
                                System.getenv(),
                                warnings::add),
                        warnings);
            } else {
                runCommand(arguments);
            }
        } catch (CommandLine.ParameterException wrong) {
            fail(EXIT_INVALID, Commands.problem(wrong));
        } catch (InvalidPathException unusable) {
            fail(
                    EXIT_FAILED,
                    Text.shown(unusable.getInput())
                            + " cannot be opened, because it is not a valid path in this locale. If it has non-ASCII "
                            + "characters, set a UTF-8 locale such as LC_ALL=C.UTF-8.");
        } catch (ConfigException unusable) {
            fail(EXIT_INVALID, String.valueOf(unusable.getMessage()));
        } catch (LinkageError | CompletionException failure) {
            // Most commands need less than a server, so they are not rejected in advance.
            if (failure instanceof LinkageError || failure.getCause() instanceof LinkageError) {
                requireSuitableJvm();
            }
            throw failure;
        }
    }

    private static void requireSuitableJvm() {
        JvmCheck.problem().ifPresent(problem -> fail(EXIT_FAILED, problem));
    }

    private static void runCommand(List<String> arguments) {
        int exitCode = new Commands(System.out, System.err).run(arguments);
        // The reader of a pipe, such as head, may stop early. It reports its own errors.
        if (System.out.checkError() && !isOutputPiped()) {
            fail(EXIT_FAILED, "the output could not be written completely");
        }
        System.exit(exitCode);
    }

    private static boolean isOutputPiped() {
        try {
            int type = (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT;
            return type == S_IFIFO || type == S_IFSOCK;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /**
     * Whether the arguments start a server: they name {@code server} or no command, and ask for neither help nor the
     * version.
     */
    private static boolean startsServer(List<String> arguments) {
        return arguments.isEmpty()
                || ((arguments.get(0).equals("server") || arguments.get(0).startsWith("-"))
                        && Collections.disjoint(arguments, List.of("-h", "--help", "--help=all", "-V", "--version")));
    }

    private static void serve(ServerConfig config, List<String> warnings) throws InterruptedException {
        Logging.start(Level.toLevel(config.text(Setting.LOG_LEVEL), Level.INFO));
        warnings.forEach(LoggerFactory.getLogger(Main.class)::warn);
        OutOfMemoryExit.install();
        NettyProperties.set();
        RosterServer server;
        try {
            server = RosterServer.builder()
                    .config(config)
                    .afterJoin(members -> WarmUp.run(members::all))
                    .start();
        } catch (IOException failure) {
            fail(failure instanceof UnusableFileException ? EXIT_INVALID : EXIT_FAILED, PrivateFiles.problem(failure));
            return;
        }
        UnusedHeap.release();
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            endWithin(Math.max(MIN_SHUTDOWN_MS, config.mostShutdownMs()));
            server.close();
            Logging.stop();
            stopped.countDown();
        }));
        CompletableFuture<Void> announced = server.started().thenRun(() -> announce(config, server));
        if (!announced.isDone()) {
            System.out.println("Roster " + ServerVersion.text()
                    + " waits for the durable data of its cluster, and accepts no clients yet; see roster status");
        }
        Systemd.reportReady();
        ClassArchive.report();
        stopped.await();
    }

    private static void announce(ServerConfig config, RosterServer server) {
        System.out.println(String.format(
                Locale.ROOT,
                "Roster %s serves on %s: main port %d (HTTP), gRPC port %d%s, %.2f s after the start of the JVM%s",
                ServerVersion.text(),
                config.bind(),
                server.port(),
                server.grpcPort(),
                server.dnsPort() == 0 ? "" : ", DNS port " + server.dnsPort(),
                secondsSinceJvmStart(),
                config.isOn(Setting.CONSOLE) ? "; console: " + url(config, server.port()) : ""));
    }

    private static String url(ServerConfig config, int port) {
        String host = List.of("0.0.0.0", "::").contains(config.bind()) ? "127.0.0.1" : config.bind();
        return (config.text(Setting.TLS_CERT).isEmpty() ? "http://" : "https://") + Text.address(host, port);
    }

    /** Ends the process after a time even if a part of the server does not stop, because a thread hangs. */
    private static void endWithin(long ms) {
        Threads.oneEach("roster-watchdog").execute(() -> {
            Uninterruptibles.sleepUninterruptibly(ms, TimeUnit.MILLISECONDS);
            // On another thread, because the log may hang as well.
            CompletableFuture.runAsync(() -> logTimeout(ms), Threads.oneEach("roster-watchdog"))
                    .orTimeout(1, TimeUnit.SECONDS)
                    .whenComplete((logged, failure) -> Runtime.getRuntime().halt(EXIT_STOPPED))
                    .join();
        });
    }

    private static void logTimeout(long ms) {
        LoggerFactory.getLogger(Main.class)
                .error(
                        "the shutdown did not finish within {} ms, so the next start treats it as a crash. If the disk is slow"
                                + " or the registry is large, raise --shutdown-grace",
                        ms);
        Logging.stop();
    }

    /** The start time of the process is less exact: the system counts it from a whole second. */
    private static double secondsSinceJvmStart() {
        return (System.currentTimeMillis()
                        - ManagementFactory.getRuntimeMXBean().getStartTime())
                / 1_000.0;
    }

    private static void fail(int exitCode, String problem) {
        System.err.println("roster: " + problem);
        System.exit(exitCode);
    }
}
