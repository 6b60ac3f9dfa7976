// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import io.roster.bench.load.BenchException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A running {@link Application}. Used by one thread. */
final class ApplicationProcess implements AutoCloseable {

    private final Process process;
    private final BufferedReader output;
    private final Writer input;

    /** @param home takes the logs and the cache of Nacos's client */
    ApplicationProcess(String library, String classPath, String server, Path home) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-Duser.home=" + home,
                        "-Dnacos.logging.default.config.enabled=false",
                        "-Dio.grpc.netty.shaded.io.netty.machineId=02:00:00:00:00:02",
                        "-cp",
                        classPath,
                        Application.class.getName(),
                        library,
                        server)
                .redirectErrorStream(true)
                .start();
        output = process.inputReader(StandardCharsets.UTF_8);
        input = process.outputWriter(StandardCharsets.UTF_8);
    }

    long pid() {
        return process.pid();
    }

    double ask(String command) throws IOException {
        input.write(command + '\n');
        input.flush();
        return nextResponse();
    }

    double nextResponse() throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(Application.RESPONSE)) {
                return Double.parseDouble(line.substring(Application.RESPONSE.length()));
            }
            System.err.println(line);
        }
        throw new BenchException("the measured application has failed");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
