// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A command-line gRPC client: {@code buf curl} with server reflection, which sends the same calls as grpcurl. */
final class Buf {

    private static final JsonMapper JSON = new JsonMapper();

    private static final Path PROGRAM = Path.of(System.getProperty("roster.buf", "node_modules/.bin/buf"));

    private final int grpcPort;

    /** The test is skipped if buf is not installed. */
    Buf(int grpcPort) {
        TestTools.assumeFile(PROGRAM);
        this.grpcPort = grpcPort;
    }

    /** The exit code and the output of a call. */
    record Result(int exitCode, String output, String error) {
        JsonNode json() throws IOException {
            return JSON.readTree(output);
        }
    }

    Result call(String method, String body) throws IOException, InterruptedException {
        return result(start(method, body));
    }

    private static Result result(Process process) throws IOException, InterruptedException {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String error = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        return new Result(process.exitValue(), output, error);
    }

    /** Starts a call that streams responses until it is closed. */
    Stream stream(String method, String body) throws IOException {
        return new Stream(start(method, body));
    }

    private Process start(String method, String body) throws IOException {
        List<String> command = List.of(
                PROGRAM.toString(),
                "curl",
                "--protocol",
                "grpc",
                "--reflect",
                "--http2-prior-knowledge",
                "http://127.0.0.1:" + grpcPort + "/" + method,
                "-d",
                body);
        return new ProcessBuilder(command).start();
    }

    /** The responses of a streaming call, in order. */
    static final class Stream implements AutoCloseable {

        private final Process process;
        private final BlockingQueue<JsonNode> answers = new LinkedBlockingQueue<>();

        private Stream(Process process) {
            this.process = process;
            Thread reader = new Thread(this::read, "answers of " + process.pid());
            reader.setDaemon(true);
            reader.start();
        }

        private void read() {
            try (MappingIterator<JsonNode> values =
                    JSON.readerFor(JsonNode.class).readValues(process.getInputStream())) {
                while (values.hasNextValue()) {
                    answers.add(values.nextValue());
                }
            } catch (IOException ended) {
                answers.add(JSON.createObjectNode().put("ended", ended.toString()));
            }
        }

        /** The next answer; fails if none arrives. */
        JsonNode next() throws InterruptedException {
            return next(Timeouts.EVENT.toMillis());
        }

        /** The next answer; fails if none arrives within this time. */
        JsonNode next(long timeoutMs) throws InterruptedException {
            JsonNode answer = answers.poll(timeoutMs, TimeUnit.MILLISECONDS);
            if (answer == null) {
                throw new AssertionError("no answer within " + timeoutMs + " ms");
            }
            return answer;
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
