// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Types the tutorial's shell blocks, one after the other, into one Bash. Free ports replace those of the page, and are
 * changed back in the output. Used by one thread.
 */
final class TutorialTerminal implements AutoCloseable {

    private static final Pattern PORT = Pattern.compile("(?<=:|port[= ])\\d{4,5}\\b");

    private final Deque<Document.Block> blocks = new ArrayDeque<>(Document.read(Tutorial.PAGE).blocks().stream()
            .filter(block -> List.of("shell", "text").contains(block.language()))
            .toList());
    private final Map<String, String> freePorts = new HashMap<>();
    private final Map<String, String> printedPorts = new HashMap<>();
    private final Path folder;
    private final ExternalProgram bash;

    /** The folder stands for the reader's copy of the project, after its build. */
    TutorialTerminal(Path folder) throws IOException {
        this.folder = folder;
        for (String application : List.of("orders", "shop")) {
            Files.createSymbolicLink(folder.resolve(application), Tutorial.PROJECT.resolve(application));
        }
        for (String printed : List.of("8848", "8080", "8081", "8082", "8083", "8084")) {
            String free = Integer.toString(TestServer.freePorts());
            freePorts.put(printed, free);
            printedPorts.put(free, printed);
        }
        String path = String.join(
                File.pathSeparator,
                Document.ROOT.resolve("server/target").toString(),
                Path.of(System.getProperty("java.home"), "bin").toString(),
                System.getenv("PATH"));
        this.bash = ExternalProgram.start(Packages.shell(folder, "exec bash"));
        type("""
                export PATH='%1$s' XDG_CONFIG_HOME="$PWD" ROSTER_SERVER=127.0.0.1:8848 JAVA_OPTS=%2$s
                java() { exec java %2$s %3$s -Xmx256m -XX:+UseSerialGC -Duser.home="$PWD" "$@" --roster.timeout=1m; }
                """.formatted(path, "-XX:TieredStopAtLevel=1", String.join(" ", ExternalProgram.UNVERIFIED)))
                .succeeded();
    }

    /** Removes the next block without running it, and returns its text. */
    String read() {
        return blocks.remove().text();
    }

    /** Whether all blocks above this heading have been used. */
    boolean hasReached(String heading) {
        return blocks.element().before().contains(heading);
    }

    /** Runs the next block. The exit code is that of its last command. */
    Packages.Result run() throws IOException {
        return type(read());
    }

    /** Repeats the next block, which must change nothing, until it succeeds and its output passes the check. */
    void repeatUntil(Consumer<String> check) {
        repeat(read(), check);
    }

    /** Repeats the next block until it prints the lines that the page shows below it, in any order. */
    void repeatUntilAsShown() {
        String commands = read();
        List<String> shown = read().lines().toList();
        repeat(commands, output -> assertThat(output.lines()).containsExactlyInAnyOrderElementsOf(shown));
    }

    /** Runs the next block once; it must print the lines that the page shows below it, in any order. */
    void runAsShown() throws IOException {
        String output = run().succeeded();
        assertThat(output.lines())
                .containsExactlyInAnyOrderElementsOf(read().lines().toList());
    }

    /** A file that the commands have written. */
    String file(String name) throws IOException {
        return withPorts(printedPorts, Files.readString(folder.resolve(name)));
    }

    @Override
    public void close() {
        bash.close();
    }

    private void repeat(String commands, Consumer<String> check) {
        await().atMost(Timeouts.EVENT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> check.accept(type(commands).succeeded()));
    }

    private Packages.Result type(String commands) throws IOException {
        String onFreePorts = withPorts(freePorts, commands.replace("roster server ", "roster server --port 8848 "));
        Files.writeString(folder.resolve("block.sh"), onFreePorts);
        String exitCode = bash.ask(". ./block.sh </dev/null >block.log 2>&1; echo \"exit code $?\"", "exit code ");
        return new Packages.Result(Integer.parseInt(exitCode), file("block.log"));
    }

    private static String withPorts(Map<String, String> ports, String text) {
        return PORT.matcher(text).replaceAll(port -> ports.getOrDefault(port.group(), port.group()));
    }
}
