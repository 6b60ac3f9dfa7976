// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.server.cli.client.ClientCommands;
import io.roster.server.fixture.Ports;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The page "A day with Roster" as it is printed: each command runs against a real server and must print what the page shows,
 * except for times and the ports of clients. With {@code -Droster.docs.write=true} the page gets the present outputs.
 */
@Tag("long")
class DayTest extends Sites {

    private static final Path PAGE = Path.of("docs/a-day-with-roster.md");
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
        return program(site, host, "orders").registers("orders", port, zone).watches("orders.yaml", BAD);
    }

    @Test
    void eachCommandPrintsWhatThePageShows() throws IOException {
        lines.addAll(Files.readAllLines(PAGE));
        port = IS_WRITTEN ? port : Ports.free();
        Site site = site("day");
        serverPort = site.port();
        site.publish("orders.yaml", "pool: 10\n");
        orders(site, 11, "a");
        orders(site, 12, "a");
        Program leaving = orders(site, 21, "b");
        program(site, 22, "billing").registers("billing", port, "b");
        Program shop = program(site, 31, "shop")
                .registers("shop", port, "a")
                .subscribes("orders")
                .subscribes("billing");

        leaving.deregisters("orders").join();
        leaving.close();
        shows("roster status");
        shows("roster why");
        runs("roster service set orders --slow-start");
        orders(site, 23, "b");
        shows("roster instances");
        runs("roster service set orders --same-zone");
        shop.awaitHosts("orders", "127.0.0.11", "127.0.0.12");
        shows("roster explain");

        shows("roster rehearse");
        runs("roster drain");
        runs("roster drain");
        runs("roster undrain");

        Program reports = opened(new Program(
                site, "127.0.0.41", Hello.newBuilder().setApp("reports").setSdkName("Nacos-Java-Client:v2.1.2")));
        reports.listensOn(port).subscribes("orders").subscribes("biling").subscribes("shop");
        reports.registers("reports", Instance.newBuilder().setIp("127.17.0.2").setPort(port));
        shows("roster callers");
        shows("roster unused");
        shows("roster addresses");
        runs("roster service set reports");
        shows("roster instances reports");
        shows("roster versions");

        program(site, 51, "billing").registers("test/billing", port, "a");
        site.publish("test/orders.yaml", "pool: 2\n");
        runs("roster namespace create");
        shows("roster instances billing");
        shows("roster config get");
        runs("roster namespace delete");

        Files.writeString(folder.resolve("bad.yaml"), BAD);
        Files.writeString(folder.resolve("good.yaml"), "pool: 20\n");
        runs("roster rollout start");
        runs("roster rollout start");

        assertThat(lines.subList(next, lines.size())).noneMatch(line -> line.startsWith(PROMPT));
        if (IS_WRITTEN) {
            Files.write(PAGE, lines);
        }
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
        while (!lines.get(next).startsWith(PROMPT)) {
            next++;
        }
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
                .filter(line -> !line.contains("programs have it"))
                .map(line -> line.replaceAll("(\\d{4}-\\d\\d-\\d\\dT)?\\d\\d:\\d\\d:\\d\\d[.\\dZ]*", "TIME")
                        .replaceAll("\\b\\d+ (ms|s|min)\\b", "DURATION")
                        .replaceAll(":\\d{4,5}\\b", ":PORT")
                        .replaceAll(" +", " "))
                .toList();
    }
}
