// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A process that runs the npm package {@code nacos}. */
final class NpmProgram implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final BufferedWriter input;
    private final BlockingQueue<JsonNode> messages = new LinkedBlockingQueue<>();

    private NpmProgram(Process process) {
        this.process = process;
        this.input = process.outputWriter(StandardCharsets.UTF_8);
        Thread reader = new Thread(this::read, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts the client and waits until it is ready. */
    static NpmProgram start(int port) throws IOException, InterruptedException {
        return start(Map.of(), "127.0.0.1:" + port);
    }

    /** Starts a client that knows all servers of a cluster, and waits until it is ready. */
    static NpmProgram start(String addresses) throws IOException, InterruptedException {
        return start(Map.of(), addresses);
    }

    /** Starts the client with a user and a password over TLS. */
    static NpmProgram start(int port, Path authority, String user, String password)
            throws IOException, InterruptedException {
        return start(Map.of("NODE_EXTRA_CA_CERTS", authority.toString()), "https://127.0.0.1:" + port, user, password);
    }

    private static NpmProgram start(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        TestTools.assumeNodePackage("nacos");
        List<String> command = new ArrayList<>(List.of("node", "src/test/js/naming.js"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("HOME", ProgramHome.create().toString());
        builder.environment().putAll(environment);
        NpmProgram program = new NpmProgram(builder.start());
        program.await("ready", Timeouts.PROCESS);
        return program;
    }

    private void read() {
        try (MappingIterator<JsonNode> values = JSON.readerFor(JsonNode.class).readValues(process.getInputStream())) {
            while (values.hasNextValue()) {
                messages.add(values.nextValue());
            }
        } catch (IOException ended) {
            messages.add(JSON.createObjectNode().put("ended", ended.toString()));
        }
    }

    /** Sends a command and waits for its answer. */
    JsonNode send(String command, String answer) throws IOException, InterruptedException {
        input.write(command);
        input.newLine();
        input.flush();
        return await(answer, Timeouts.EVENT);
    }

    /** Waits for the next message of this kind and skips other kinds. Fails on an error message. */
    JsonNode await(String kind, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            JsonNode next = messages.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null || next.has("error") || next.has("ended")) {
                throw new AssertionError("waited for " + kind + ", but: " + next);
            }
            if (next.has(kind)) {
                return next.get(kind);
            }
        }
    }

    /** Waits until the client has received exactly these instances, written as {@code ip:port:healthy}. */
    void awaitList(String... instances) throws InterruptedException {
        long end = System.nanoTime() + Timeouts.EVENT.toNanos();
        List<String> expected = List.of(instances);
        List<String> received;
        do {
            JsonNode hosts = await("received", Duration.ofNanos(Math.max(1, end - System.nanoTime())));
            received =
                    JSON.convertValue(hosts, JSON.getTypeFactory().constructCollectionType(List.class, String.class));
        } while (!received.equals(expected));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
