// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/** A {@link PodProgram} in a pod of its own, and the ways in which it can end. Used by one thread. */
final class PodProvider implements Closeable {

    final String service;
    final String ip;

    private final Pod pod;
    private final ExternalProgram program;
    private final Path log;

    PodProvider(String service, String ip, Function<Pod, ExternalProgram> starter, Path folder) throws IOException {
        this.service = service;
        this.ip = ip;
        pod = new Pod(ip);
        program = starter.apply(pod);
        log = folder.resolve(service + '-' + ip + ".log");
    }

    /** Returns when it has registered its own address. A client that has just started may not be connected yet. */
    void register() {
        program.ask("register " + ip, "registered " + ip);
    }

    /** Gets the former address of another pod, and registers it. */
    void take(String formerIp) throws IOException {
        pod.take(formerIp);
        program.ask("register " + formerIp, "registered " + formerIp);
    }

    /** Its port still accepts connections. */
    void freeze() throws IOException {
        Commands.outputOf(new ProcessBuilder("sh", "-c", "kill -STOP " + program.pid()));
    }

    /** The process ends, and the address vanishes before its connections are closed. */
    void vanish() throws IOException {
        pod.close();
        program.kill();
    }

    @Override
    public void close() throws IOException {
        program.kill();
        try {
            program.awaitEnd(Timeouts.PROCESS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("while " + ip + " was ending");
        }
        pod.close();
        Files.write(log, program.output());
    }
}
