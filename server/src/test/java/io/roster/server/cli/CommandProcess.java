// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.server.cli.command.ClientCommands;
import io.roster.server.settings.ConfigException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A JVM that runs many commands, with its own variables, directory and saved login. Used by one thread. */
public final class CommandProcess implements AutoCloseable {

    /** The standard input of each command. */
    private static final String INPUT = "from: standard input\n";

    private final Process process;

    /** How a command has ended. */
    public record Result(int exitCode, String out, String err) {}

    public CommandProcess(Path folder, Map<String, String> variables) throws IOException {
        this(folder, variables, ProcessBuilder.Redirect.INHERIT);
    }

    /** @param log gets what bypasses the writer for errors, such as the lines of loggers */
    CommandProcess(Path folder, Map<String, String> variables, ProcessBuilder.Redirect log) throws IOException {
        process =
                java(folder, variables, CommandProcess.class).redirectError(log).start();
    }

    static ProcessBuilder java(Path folder, Map<String, String> variables, Class<?> main) {
        ProcessBuilder java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xlog:disable",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName())
                .directory(folder.toFile());
        java.environment().keySet().removeIf(name -> name.startsWith("ROSTER_"));
        java.environment().put("XDG_CONFIG_HOME", folder.toString());
        java.environment().putAll(variables);
        return java;
    }

    /** Runs a command. Spaces separate its words. A last word {@code <FILE} or {@code >FILE} redirects, as in a shell. */
    public Result run(String line) {
        try {
            new DataOutputStream(process.getOutputStream()).writeUTF(line);
            process.getOutputStream().flush();
            DataInputStream results = new DataInputStream(process.getInputStream());
            return new Result(results.readInt(), results.readUTF(), results.readUTF());
        } catch (IOException failure) {
            throw new UncheckedIOException(line, failure);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Runs commands until its input ends. */
    public static void main(String[] args) throws IOException {
        DataInputStream lines = new DataInputStream(System.in);
        DataOutputStream results = new DataOutputStream(System.out);
        while (true) {
            List<String> words = new ArrayList<>(List.of(lines.readUTF().strip().split(" +", -1)));
            Path from = takeRedirection(words, "<");
            Path to = takeRedirection(words, ">");
            byte[] input = from == null ? INPUT.getBytes(UTF_8) : Files.readAllBytes(from);
            // As the JVM's own, it cannot be read after it is closed.
            System.setIn(new BufferedInputStream(new ByteArrayInputStream(input)));
            Result result = execute(ClientCommands.commandFirst(words), to);
            results.writeInt(result.exitCode());
            results.writeUTF(result.out());
            results.writeUTF(result.err());
            results.flush();
        }
    }

    private static @Nullable Path takeRedirection(List<String> words, String sign) {
        boolean isLast = words.get(words.size() - 1).startsWith(sign);
        return isLast ? Path.of(words.remove(words.size() - 1).substring(1)) : null;
    }

    private static Result execute(List<String> arguments, @Nullable Path to) throws IOException {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                if (arguments.get(0).equals("watch")
                        || (arguments.containsAll(List.of("get", "--follow")) && size() > 0)) {
                    throw new IOException("the reader ends after the first list, and so the command");
                }
            }
        };
        System.setOut(new PrintStream(out, true, UTF_8));
        try {
            return new Result(new Commands(out, err).run(arguments), out.toString(UTF_8), err.toString(UTF_8));
        } catch (CommandLine.ParameterException | ConfigException wrong) {
            return new Result(2, out.toString(UTF_8), String.valueOf(wrong.getMessage()));
        } finally {
            if (to != null) {
                Files.write(to, out.toByteArray());
            }
        }
    }
}
