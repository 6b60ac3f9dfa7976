// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A third-party program in a process of its own, with its own libraries and home directory. Closing it kills the
 * process.
 */
public final class ExternalProgram implements AutoCloseable {

    /** Verifying the bytecode of Nacos, Spring and Dubbo slows their start, and tests nothing of Roster. */
    static final List<String> UNVERIFIED =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-PrintWarnings", "-XX:-BytecodeVerificationRemote");

    private final Process process;
    private final List<String> output = new CopyOnWriteArrayList<>();
    private final Thread reader;

    private ExternalProgram(Process process) {
        this.process = process;
        this.reader = new Thread(this::read, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /**
     * Starts a Java program with these classes and the jars of that directory; both paths are relative to the build
     * directory.
     */
    public static ExternalProgram java(String classes, String jars, String mainClass, String... arguments) {
        return java(List.of(), classes, jars, mainClass, arguments);
    }

    /** Starts a Java program with additional JVM options. */
    public static ExternalProgram java(
            List<String> options, String classes, String jars, String mainClass, String... arguments) {
        String classPath = ProgramHome.PROGRAMS.resolve(classes)
                + File.pathSeparator
                + ProgramHome.PROGRAMS.resolve(jars).resolve("*");
        List<String> all = new ArrayList<>(UNVERIFIED);
        all.addAll(options);
        return onClassPath(all, classPath, mainClass, arguments);
    }

    /** Starts a Java program with any class path. */
    public static ExternalProgram onClassPath(
            List<String> options, String classPath, String mainClass, String... arguments) {
        Path home = ProgramHome.create();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + home));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(List.of(arguments));
        return start(command, home);
    }

    /** Starts a Node.js program; {@code script} is its path in the source tree. */
    static ExternalProgram node(Path script, String... arguments) {
        List<String> command = new ArrayList<>(List.of("node", script.toString()));
        command.addAll(List.of(arguments));
        return start(command);
    }

    public static ExternalProgram start(List<String> command) {
        return start(command, ProgramHome.create());
    }

    private static ExternalProgram start(List<String> command, Path home) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("HOME", home.toString());
        // With one thread, the Rust client 0.8 can deadlock while a configuration changes: nacos-sdk-rust#309.
        builder.environment().put("NACOS_CLIENT_COMMON_THREAD_CORES", "4");
        // Otherwise all npm clients of this machine would use the connection and the user of the first one.
        builder.environment().put("NODE_CLUSTER_CLIENT_PORT", String.valueOf(RosterProcess.freePorts()));
        try {
            return new ExternalProgram(builder.start());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                synchronized (output) {
                    output.notifyAll();
                }
            }
        } catch (IOException ended) {
            output.add(ended.toString());
        }
    }

    public long pid() {
        return process.pid();
    }

    /** The lines that the program has printed so far, to either stream. */
    public List<String> output() {
        return List.copyOf(output);
    }

    /** Whether the program has printed this line. Fails if it has ended without printing it. */
    public boolean hasPrinted(String line) {
        return hasPrinted(line::equals);
    }

    /** The same for any line that fulfils a condition. */
    public boolean hasPrinted(Predicate<String> line) {
        if (output.stream().anyMatch(line)) {
            return true;
        }
        if (!process.isAlive() && !reader.isAlive()) {
            throw new AssertionError("ended without the awaited line: " + this);
        }
        return false;
    }

    /** Writes a line to the program's standard input. */
    public void writeLine(String line) {
        try {
            process.getOutputStream().write((line + '\n').getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException failure) {
            throw new AssertionError("the program does not read its input: " + this, failure);
        }
    }

    /**
     * Writes a command and waits for the line that answers it. Fails if the program prints {@code failed} and the
     * command instead.
     *
     * @param answer how that line begins
     * @return the rest of that line
     */
    public String ask(String command, String answer) {
        int next = output.size();
        writeLine(command);
        long end = System.nanoTime() + Timeouts.PROCESS.toNanos();
        synchronized (output) {
            while (System.nanoTime() < end && reader.isAlive()) {
                for (; next < output.size(); next++) {
                    String line = output.get(next);
                    if (line.startsWith(answer)) {
                        return line.substring(answer.length());
                    }
                    if (line.startsWith("failed " + command)) {
                        throw new IllegalStateException(line);
                    }
                }
                try {
                    output.wait(1_000);
                } catch (InterruptedException interruption) {
                    throw new IllegalStateException(interruption);
                }
            }
        }
        throw new AssertionError("no answer to \"" + command + "\": " + this);
    }

    /** Waits for the program to end by itself, at most this long; returns whether it has ended. */
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        boolean ended = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (ended) {
            reader.join(Timeouts.EVENT.toMillis());
        }
        return ended;
    }

    int exitCode() {
        return process.exitValue();
    }

    /** Sends SIGTERM. */
    public void stop() {
        process.toHandle().destroy();
    }

    /** Sends SIGKILL: the program cannot deregister or close its connections. */
    public void kill() {
        // The Python client over HTTP has processes of its own.
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    @Override
    public void close() {
        kill();
    }

    /** The state of the process and its last lines of output, for the message of a failed test. */
    @Override
    public String toString() {
        List<String> lines = output();
        return process.pid() + (process.isAlive() ? " running" : " exit code " + process.exitValue()) + ", output:\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
    }
}
