// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.jacoco.core.runtime.AgentOptions;
import org.jacoco.core.runtime.RemoteControlReader;
import org.jacoco.core.runtime.RemoteControlWriter;
import org.jacoco.core.tools.ExecFileLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the coverage of one server process to the JaCoCo file of the test run. The agent of the process connects to this JVM. It sends
 * its data when the process exits, and on request, because SIGKILL leaves it no time. Thread: any.
 */
final class ProcessCoverage {

    private static final Logger log = LoggerFactory.getLogger(ProcessCoverage.class);

    /** A paused server never answers. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final File agent;
    private final AgentOptions options;
    private final File destination;
    private final ServerSocket listener;
    private final Semaphore dumps = new Semaphore(0);
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Null until the agent has connected. The collecting thread sets it. */
    private volatile @Nullable RemoteControlWriter requests;

    private ProcessCoverage(String agent, String optionsOfTests) {
        this.agent = new File(agent).getAbsoluteFile();
        options = new AgentOptions(optionsOfTests);
        destination = new File(options.getDestfile()).getAbsoluteFile();
        try {
            listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        options.setOutput(AgentOptions.OutputMode.tcpclient);
        options.setAddress(listener.getInetAddress().getHostAddress());
        options.setPort(listener.getLocalPort());
    }

    /** The coverage of a process that is about to start; null if this JVM runs without the JaCoCo agent. */
    static @Nullable ProcessCoverage ofThisRun() {
        for (String argument : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            String[] parts = argument.split("=", 2);
            if (parts[0].startsWith("-javaagent:") && parts[0].contains("org.jacoco.agent")) {
                return new ProcessCoverage(
                        parts[0].substring("-javaagent:".length()), parts.length > 1 ? parts[1] : "");
            }
        }
        return null;
    }

    /** The option that gives the process the agent. */
    String jvmOption() {
        return options.getVMArgument(agent);
    }

    /** Saves what the agent of this process sends, until the process ends. */
    void collect(Process process) {
        Thread collector = new Thread(this::receive, "coverage of " + process.pid());
        collector.setDaemon(true);
        collector.start();
        var unused = process.onExit().thenRun(this::stopListening);
    }

    /** Asks for the data and waits until it is saved. Gives up if the process is paused or has ended. */
    synchronized void dump() {
        RemoteControlWriter writer = requests;
        if (writer == null || ended.getCount() == 0) {
            return;
        }
        try {
            dumps.drainPermits();
            writer.visitDumpCommand(true, false);
            var unused = Uninterruptibles.tryAcquireUninterruptibly(dumps, TIMEOUT);
        } catch (IOException gone) {
            log.debug("the process has ended before the request for its coverage", gone);
        }
    }

    /** Waits until the last data of a process that has ended is saved. */
    void awaitEnd() {
        var unused = Uninterruptibles.awaitUninterruptibly(ended, TIMEOUT);
    }

    private void receive() {
        try (Socket socket = listener.accept()) {
            requests = new RemoteControlWriter(socket.getOutputStream());
            RemoteControlReader reader = new RemoteControlReader(new BufferedInputStream(socket.getInputStream()));
            ExecFileLoader data = new ExecFileLoader();
            reader.setSessionInfoVisitor(data.getSessionInfoStore());
            reader.setExecutionDataVisitor(data.getExecutionDataStore());
            while (reader.read()) {
                append(data, destination);
                dumps.release();
            }
        } catch (IOException killed) {
            log.debug("the connection of the agent has ended", killed);
        } finally {
            ended.countDown();
            dumps.release();
        }
    }

    /** JaCoCo locks the file against other processes. Two threads of one process must not ask for that lock at once. */
    private static synchronized void append(ExecFileLoader data, File file) {
        try {
            data.save(file, true);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void stopListening() {
        try {
            listener.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
