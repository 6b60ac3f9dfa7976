// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import ch.qos.logback.classic.Level;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.RosterServer;
import io.roster.server.cli.client.ClientCommands;
import io.roster.server.cli.client.ServerCommand;
import io.roster.server.cli.jvm.ClassArchive;
import io.roster.server.cli.jvm.NameCache;
import io.roster.server.cli.jvm.NettyProperties;
import io.roster.server.cli.jvm.OutOfMemoryExit;
import io.roster.server.cli.jvm.StartupHeap;
import io.roster.server.cli.logging.Logging;
import io.roster.server.loop.Threads;
import io.roster.server.operator.ServerVersion;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The main program: reads the configuration and runs a server until the process is stopped. */
public final class Main {

    private static final int EXIT_INVALID = 2;

    /** The exit code of a process that SIGTERM has ended: 128 and the number of the signal. */
    private static final int EXIT_STOPPED = 143;

    /** Enough to save the state of a large registry. */
    private static final long MIN_SHUTDOWN_MS = 5_000;

    private Main() {}

    /** Runs the server. The exit code is 2 if the configuration is invalid or the server cannot start. */
    public static void main(String[] args) throws InterruptedException {
        CommandLine commandLine = new CommandLine(CommandLineConfig.spec());
        if (startsServer(args)) {
            NameCache.shorten();
        } else {
            ClientCommands.addTo(commandLine);
        }
        try {
            CommandLine.ParseResult options = commandLine.parseArgs(args);
            if (CommandLine.printHelpIfRequested(options)) {
                return;
            }
            if (options.hasSubcommand()) {
                run(options.subcommand(), commandLine);
                return;
            }
            List<String> warnings = new ArrayList<>();
            serve(CommandLineConfig.gather(options, System.getenv(), warnings::add), warnings);
        } catch (CommandLine.UnmatchedArgumentException unknown) {
            String near = unknown.getSuggestions().isEmpty()
                    ? ""
                    : " (did you mean: " + unknown.getSuggestions().get(0) + "?)";
            fail(unknown.getMessage() + near);
        } catch (CommandLine.ParameterException | ConfigException unusable) {
            fail(String.valueOf(unusable.getMessage()));
        }
    }

    private static boolean startsServer(String[] args) {
        return args.length == 0
                || (args[0].startsWith("-") && !List.of("-h", "--help").contains(args[0]));
    }

    private static void run(CommandLine.ParseResult command, CommandLine all) {
        String name = command.commandSpec().name();
        if (command.commandSpec().userObject() instanceof ServerCommand remote) {
            Logging.start(Level.ERROR);
            int code = remote.execute(writer(System.out), writer(System.err));
            Logging.stop();
            if (code != 0) {
                System.exit(code);
            }
        } else if (ClientCommands.isCompletion(name)) {
            System.out.println(ClientCommands.completion(all));
        } else if (DataCommands.has(name)) {
            DataCommands.run(command);
        } else {
            CredentialCommands.run(name);
        }
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(stream, false, StandardCharsets.UTF_8);
    }

    private static void serve(ServerConfig config, List<String> warnings) throws InterruptedException {
        Logging.start(Level.toLevel(config.text(Setting.LOG_LEVEL), Level.INFO));
        warnings.forEach(LoggerFactory.getLogger(Main.class)::warn);
        OutOfMemoryExit.install();
        NettyProperties.set();
        RosterServer server;
        try {
            server = RosterServer.builder().config(config).start();
        } catch (IOException failure) {
            fail(String.valueOf(failure.getMessage()));
            return;
        }
        StartupHeap.release();
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            endWithin(Math.max(MIN_SHUTDOWN_MS, config.mostShutdownMs()));
            server.close();
            Logging.stop();
            stopped.countDown();
        }));
        System.out.println(String.format(
                Locale.ROOT,
                "Roster %s serves on %s: main port %d (HTTP), gRPC port %d%s, %.2f s after the start of the JVM",
                ServerVersion.text(),
                config.bind(),
                server.port(),
                server.grpcPort(),
                server.dnsPort() == 0 ? "" : ", DNS port " + server.dnsPort(),
                secondsSinceJvmStart()));
        ClassArchive.report();
        stopped.await();
    }

    /** Ends the process after a time even if a part of the server does not stop, because a thread hangs. */
    private static void endWithin(long ms) {
        Threads.oneEach("roster-watchdog").execute(() -> {
            Uninterruptibles.sleepUninterruptibly(ms, TimeUnit.MILLISECONDS);
            Runtime.getRuntime().halt(EXIT_STOPPED);
        });
    }

    /** The start time of the process is less exact: the system counts it from a whole second. */
    private static double secondsSinceJvmStart() {
        return (System.currentTimeMillis()
                        - ManagementFactory.getRuntimeMXBean().getStartTime())
                / 1_000.0;
    }

    private static void fail(String problem) {
        System.err.println("roster-server: " + problem);
        System.exit(EXIT_INVALID);
    }
}
