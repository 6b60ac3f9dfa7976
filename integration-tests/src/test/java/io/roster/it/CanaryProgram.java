// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/**
 * A client of an application in a rollout. It has a configuration and a service with the name of the application, and
 * fails as the content says. It connects first and waits for a command, so tests do not depend on how fast a JVM starts.
 *
 * <pre>
 * arguments  SERVER APPLICATION IP
 * prints     connected
 *            config=CONTENT      the content at its start, and each other one
 * commands   listen              reads the configuration and listens to it
 *            register            deregister
 *            stop                closes its client and exits
 * </pre>
 *
 * <p>It prints {@code done COMMAND} after a command. This class uses only the JDK, so it runs with the jars of any client.
 */
abstract class CanaryProgram {

    static final String CRASH = "crash";
    static final String CRASH_ON_RELOAD = "crash on reload";
    static final String CRASH_AT_STARTUP = "crash at startup";
    static final String STOP_ON_RELOAD = "stop on reload";

    static final int TIMEOUT_MS = 60_000;

    final String application;
    final String ip;

    /** The server checks whether the instances of a lost Nacos client accept connections. */
    private final ServerSocket socket;

    /** Guarded by this. */
    private String content = "";

    CanaryProgram(String[] arguments) throws IOException {
        application = arguments[1];
        ip = arguments[2];
        socket = new ServerSocket(0, 1_000, InetAddress.getByName(ip));
    }

    abstract String read() throws Exception;

    /** Passes each content to {@link #onReload}. */
    abstract void listen() throws Exception;

    abstract void register() throws Exception;

    abstract void deregister() throws Exception;

    abstract void closeClient() throws Exception;

    /** Runs the program until a command or bad content ends it, or its input ends. */
    static void run(Callable<CanaryProgram> constructor) {
        try {
            CanaryProgram program = constructor.call();
            System.out.println("connected");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String command = input.readLine(); command != null; command = input.readLine()) {
                program.execute(command);
                System.out.println("done " + command);
            }
        } catch (Exception failure) {
            failure.printStackTrace(System.out);
        }
        crash();
    }

    final int port() {
        return socket.getLocalPort();
    }

    final void onReload(String next) {
        if (!apply(next)) {
            return;
        }
        if (next.equals(CRASH) || next.equals(CRASH_ON_RELOAD)) {
            crash();
        } else if (next.equals(STOP_ON_RELOAD)) {
            new Thread(this::stop, "stop").start();
        }
    }

    private void execute(String command) throws Exception {
        switch (command) {
            case "listen" -> start();
            case "register" -> register();
            case "deregister" -> deregister();
            case "stop" -> stop();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
    }

    private void start() throws Exception {
        String first = read();
        apply(first);
        if (first.equals(CRASH) || first.equals(CRASH_AT_STARTUP)) {
            crash();
        }
        listen();
    }

    /** Returns whether the content has changed. */
    private synchronized boolean apply(String next) {
        if (next.equals(content)) {
            return false;
        }
        content = next;
        System.out.println("config=" + next);
        return true;
    }

    private void stop() {
        try {
            closeClient();
        } catch (Exception failure) {
            failure.printStackTrace(System.out);
            crash();
        }
        System.exit(0);
    }

    private static void crash() {
        Runtime.getRuntime().halt(1);
    }
}
