// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The {@code console} blocks of the manual: each command runs against a real server and must print what the page shows,
 * except for times and the ports of clients. With {@code -Droster.docs.write=true} the page gets the present outputs.
 */
@Tag("commands")
class PrintedOutputTest extends Sites {

    private static final String PROMPT = "$ ";
    private static final String BAD = "pool: 0\n";
    private static final boolean IS_WRITTEN = Boolean.getBoolean("roster.docs.write");

    private final List<String> lines = new ArrayList<>();
    private int next;
    private int exitCode;
    private int serverPort;

    /** Takes the place of 8080. */
    private int port = 8080;

    private Program program(Site site, int host, String app) throws IOException {
        return opened(new Program(site, "127.0.0." + host, app)).listensOn(port);
    }

    private Program orders(Site site, int host, String zone) throws IOException {
        return program(site, host, "orders").registers("orders", port, zone);
    }

    @Test
    void deployments() throws IOException {
        follow("deployments.md", site -> {
            shop(site);
            orders(site, 21, "b");
            shows("roster drain --zone b --dry-run");
            runs("roster drain");

            runs("roster service set orders --slow-start");
            orders(site, 23, "b");
            shows("roster instances");
            runs("roster service set orders --same-zone");
        });
    }

    @Test
    void troubleshooting() throws IOException {
        follow("troubleshooting.md", site -> {
            Program shop = shop(site);
            Program leaving = orders(site, 21, "b");
            shop.awaitHosts("orders", "127.0.0.11", "127.0.0.12", "127.0.0.21");
            leaving.deregisters("orders").join();
            leaving.close();
            orders(site, 23, "b");
            run(PROMPT + "roster service set orders --same-zone 2");
            shop.awaitHosts("orders", "127.0.0.11", "127.0.0.12");
            shows("roster explain");
            shows("roster why");

            Program reports = opened(new Program(
                    site, "127.0.0.41", Hello.newBuilder().setApp("reports").setSdkName("Nacos-Java-Client:v2.1.2")));
            reports.listensOn(port).subscribes("orders").subscribes("biling").subscribes("shop");
            reports.registers(
                    "reports", Instance.newBuilder().setIp("127.17.0.2").setPort(port));
            shows("roster addresses");
            runs("roster service set reports");
            shows("roster instances reports");
            shows("roster callers");
            shows("roster unused");
            shows("roster versions");
        });
    }

    @Test
    void namespaces() throws IOException {
        follow("namespaces.md", site -> {
            program(site, 51, "billing").registers("test/billing", port, "a");
            site.publish("test/orders.yaml", "pool: 2\n");
            runs("roster namespace create");
            shows("roster instances billing");
            shows("roster config get");
        });
    }

    @Test
    void canaryRollouts() throws IOException {
        follow("rollouts.md", site -> {
            site.publish("orders.yaml", "pool: 10\n");
            for (int host : List.of(11, 12, 13)) {
                new ProxiedProgram("orders.yaml", "orders", "127.0.0." + host, BAD).connect(site);
            }
            Files.writeString(folder.resolve("good.yaml"), "pool: 20\n");
            Files.writeString(folder.resolve("bad.yaml"), BAD);
            runs("roster rollout start orders.yaml good.yaml");
            runs("roster rollout start orders.yaml bad.yaml");
        });
    }

    /** Starts the providers that the pages share, and returns their consumer. */
    private Program shop(Site site) throws IOException {
        orders(site, 11, "a");
        orders(site, 12, "a");
        program(site, 22, "billing").registers("billing", port, "b");
        return program(site, 31, "shop")
                .registers("shop", port, "a")
                .subscribes("orders")
                .subscribes("billing");
    }

    /** Runs the steps on a new server. They must cover all commands of the page, in order. */
    private void follow(String name, ThrowingConsumer<Site> steps) throws IOException {
        Path page = Path.of("docs", name);
        lines.addAll(Files.readAllLines(page));
        port = IS_WRITTEN ? port : Ports.free();
        Site site = site("manual");
        serverPort = site.port();

        steps.accept(site);

        assertThat(remainingCommands().mapToObj(lines::get)).isEmpty();
        if (IS_WRITTEN) {
            Files.write(page, lines);
        }
    }

    private IntStream remainingCommands() {
        return IntStream.range(next, lines.size())
                .filter(line -> lines.get(line).startsWith(PROMPT) && isInConsoleBlock(line));
    }

    private boolean isInConsoleBlock(int line) {
        List<String> before = lines.subList(0, line);
        return before.lastIndexOf("```console") > before.lastIndexOf("```");
    }

    /** The next command changes nothing. It is repeated until the server has noticed what the programs did. */
    private void shows(String beginning) {
        if (IS_WRITTEN) {
            Uninterruptibles.sleepUninterruptibly(2, TimeUnit.SECONDS);
        }
        int command = find(beginning);
        Site.eventually(() -> compare(command));
        compareExitCode();
    }

    private void runs(String beginning) {
        compare(find(beginning));
        compareExitCode();
    }

    private int find(String beginning) {
        next = remainingCommands().findFirst().orElseThrow();
        assertThat(lines.get(next)).startsWith(PROMPT + beginning);
        return next;
    }

    private void compare(int command) {
        String now =
                LocalTime.now(ZoneId.systemDefault()).format(DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT));
        String line = lines.get(command).replaceAll("--at \\S+", "--at " + now);
        List<String> printed = run(line);
        int end = command + 1;
        while (!lines.get(end).startsWith(PROMPT) && !lines.get(end).startsWith("```")) {
            end++;
        }
        List<String> shown = lines.subList(command + 1, end);
        if (IS_WRITTEN) {
            shown.clear();
            shown.addAll(printed);
            lines.set(command, line);
        } else {
            assertThat(comparable(printed)).as(line).isEqualTo(comparable(shown));
        }
        next = command + 1;
    }

    /** The page shows the exit code where it is not 0. */
    private void compareExitCode() {
        while (!lines.get(next).startsWith(PROMPT) && !lines.get(next).startsWith("```")) {
            next++;
        }
        boolean isShown = lines.get(next).equals(PROMPT + "echo $?");
        assertThat(String.valueOf(exitCode))
                .as("exit code before line %d", next + 1)
                .isEqualTo(isShown ? lines.get(next + 1) : "0");
        next += isShown ? 1 : 0;
    }

    private List<String> run(String line) {
        List<String> arguments = new ArrayList<>(
                Stream.of(line.substring((PROMPT + "roster ").length()).split(" ", -1))
                        .map(word -> word.replace(":8080", ":" + port))
                        .map(word -> Files.exists(folder.resolve(word))
                                ? folder.resolve(word).toString()
                                : word)
                        .toList());
        arguments.add("--server=127.0.0.1:" + serverPort);
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        exitCode = ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out);
        return printed.toString().replace(":" + serverPort, ":8848").lines().toList();
    }

    /** Without the lines of a running rollout: on a busy machine, a step can pass between two questions of the command. */
    private static List<String> comparable(List<String> output) {
        return output.stream()
                .filter(line -> !line.contains("listeners reached"))
                .map(line -> line.replaceAll("(\\d{4}-\\d\\d-\\d\\dT)?\\d\\d:\\d\\d:\\d\\d[.\\dZ]*", "TIME")
                        .replaceAll("\\b\\d+ (ms|s|min)\\b", "DURATION")
                        .replaceAll(":\\d{4,5}\\b", ":PORT")
                        .replaceAll(" since (\\d{4}-\\d\\d-\\d\\d )?\\d\\d:\\d\\d:", " since TIME:")
                        .replaceAll(" +", " "))
                .toList();
    }
}
