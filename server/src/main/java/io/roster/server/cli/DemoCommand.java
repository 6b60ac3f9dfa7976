// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import ch.qos.logback.classic.Level;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.cli.command.Examples;
import io.roster.server.cli.demo.Demo;
import io.roster.server.cli.jvm.NettyProperties;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.PrivateFiles;
import io.roster.server.settings.BindFailedException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code roster demo}: runs a {@link Demo} until the process is stopped. Stateless. */
final class DemoCommand {

    private DemoCommand() {}

    static CommandSpec spec() {
        return CommandLineConfig.command(
                        "demo",
                        "Starts a temporary server with a sample shop. Only this machine can reach it. It ignores your "
                                + "ROSTER_ variables, settings and data.")
                .addOption(CommandLineConfig.option("port", "PORT")
                        .description(
                                "The main port, or 0 for any free port. Default: 8848, or any free port if that is in use.")
                        .build());
    }

    /** Returns an exit code after the help or a failed start. Otherwise it never returns. */
    static int run(List<String> arguments, PrintWriter out, PrintWriter err) {
        CommandLine.ParseResult options =
                new CommandLine(spec().name("roster demo")).parseArgs(arguments.toArray(new String[0]));
        if (options.isUsageHelpRequested()) {
            options.commandSpec().commandLine().usage(out);
            out.append(Examples.help("demo")).flush();
            return 0;
        }
        String chosen = options.matchedOptionValue("--port", null);
        int port = ServerConfig.of(chosen == null ? Map.of() : Map.of(Setting.PORT, chosen))
                .port();
        // The shop's failures are intended, so warnings would only hide the welcome.
        Logging.start(Level.ERROR, System.err);
        NettyProperties.set();
        Demo demo = new Demo();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(demo, err)));
        try {
            welcome(chosen == null ? startPreferring(port, demo, out) : demo.start(port), out);
        } catch (BindFailedException busy) {
            err.printf(
                            "roster: The demo did not start, because port %s or %s is in use. Choose another port with "
                                    + "--port, or any free one with --port 0.%n",
                            port, port + 1_000)
                    .flush();
            return 1;
        } catch (IOException failure) {
            err.printf("roster: %s%n", PrivateFiles.problem(failure)).flush();
            return 1;
        }
        Uninterruptibles.awaitUninterruptibly(new CountDownLatch(1));
        return 0;
    }

    static int startPreferring(int port, Demo demo, PrintWriter out) throws IOException {
        try {
            return demo.start(port);
        } catch (BindFailedException busy) {
            out.printf("Port %s or %s is in use, so the demo uses a free port.%n", port, port + 1_000);
            return demo.start(0);
        }
    }

    private static void welcome(int port, PrintWriter out) {
        out.printf("""
        Roster demo, with sample data: http://%1$s
        It has no login, and only this machine can reach it. Ctrl-C stops it and deletes all its data.

        Try this in the console, in the namespace prod:
          - Find out why shipping has no healthy instance, and which services depend on it.
          - Fix payments.yaml, which its application has rejected.
          - Start a canary rollout of orders.yaml: pool-size 30 succeeds, and pool-size 0 is rolled back.
          - Preview a drain of zone-b, to see what each service would lose.

        Or use the command line: roster service list --server %1$s -n prod
        """, Demo.HOST + ':' + port).flush();
    }

    private static void stop(Demo demo, PrintWriter err) {
        try {
            demo.close();
        } catch (IOException failure) {
            err.printf("roster: the demo's data was not deleted: %s%n", PrivateFiles.problem(failure))
                    .flush();
        }
        Logging.stop();
    }
}
