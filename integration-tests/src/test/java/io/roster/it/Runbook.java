// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs the commands of the disaster recovery page in a shell, on the servers that its comments name. Only
 * {@code systemctl} is replaced: the test stops and starts its own processes. Used by one thread.
 */
public final class Runbook {

    static final Path PAGE = Document.MANUAL.resolve("disaster-recovery.md");

    private final Servers servers;
    private final Path jar;
    private final Path folder;

    /** The servers of a test, numbered from 0. */
    public interface Servers {
        List<Integer> ports();

        Path data(int server);

        /** Stops those of them that run. */
        void stop(List<Integer> some) throws InterruptedException;

        /** Returns when they serve clients. */
        void start(List<Integer> some);
    }

    /**
     * @param jar the version of the command {@code roster}
     * @param folder the working directory of all commands
     */
    public Runbook(Servers servers, Path jar, Path folder) {
        this.servers = servers;
        this.jar = jar;
        this.folder = folder;
    }

    /** The headings that have commands. */
    static List<String> procedures() {
        return Document.read(PAGE).blocks().stream()
                .map(Runbook::heading)
                .distinct()
                .toList();
    }

    /** The blocks below a heading. */
    public static List<String> steps(String heading) {
        List<String> steps = Document.read(PAGE).blocks().stream()
                .filter(block -> heading(block).equals(heading))
                .map(Document.Block::text)
                .toList();
        assertThat(steps).as(heading).isNotEmpty();
        return steps;
    }

    private static String heading(Document.Block block) {
        return block.before().replaceFirst("(?s).*\n## ([^\n]*).*", "$1");
    }

    /**
     * Runs steps, which must succeed, and returns their output.
     *
     * @param one the server that the page calls "one server"
     */
    public String follow(List<String> steps, int one) throws Exception {
        StringBuilder output = new StringBuilder();
        List<Integer> named = List.of(one);
        for (String line : steps.stream().flatMap(String::lines).toList()) {
            if (line.startsWith("#")) {
                named = named(line, one);
            } else if (line.equals("systemctl stop roster")) {
                servers.stop(named);
            } else if (line.equals("systemctl start roster")) {
                servers.start(named);
            } else {
                for (int server : named) {
                    output.append(shell(line, server));
                }
            }
        }
        return output.toString();
    }

    private List<Integer> named(String comment, int one) {
        IntStream all = IntStream.range(0, servers.ports().size());
        return switch (comment.replaceFirst(":.*", "")) {
            case "# On one server", "# On any machine" -> List.of(one);
            case "# On all servers" -> all.boxed().toList();
            case "# On the other servers" ->
                all.filter(each -> each != one).boxed().toList();
            default -> throw new AssertionError("a comment that names no servers: " + comment);
        };
    }

    private String shell(String line, int server) throws Exception {
        assertThat(line).as("a command that this test can run").matches("(roster|test|mkdir|mv|cp|touch) .*");
        List<String> command = new ArrayList<>(
                List.of("sh", "-uc", line.replaceFirst("^roster", "exec \"\\$@\""), "sh", ServerProcess.java()));
        command.addAll(ServerProgram.quickStart(jar.toString()));
        command.addAll(List.of("-jar", jar.toString()));
        Map<String, String> variables = Map.of(
                "DATA",
                servers.data(server).toString(),
                "ROSTER_SERVER",
                "127.0.0.1:" + servers.ports().get(server),
                "XDG_CONFIG_HOME",
                folder.toString());
        Path output = folder.resolve("output");
        Process process = ServerProgram.process(command, variables)
                .directory(folder.toFile())
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS))
                    .as(line)
                    .isTrue();
            assertThat(process.exitValue())
                    .as("%s: %s", line, Files.readString(output))
                    .isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
