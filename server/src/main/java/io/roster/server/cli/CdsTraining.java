// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.server.cli.jvm.Systemd;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.AtomicFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the class archives of the server and of the commands. It runs each of them in a JVM that lists the classes that it
 * loads, and lets another JVM archive these. With an archive ({@code -XX:SharedArchiveFile}) a start takes half the time, and
 * so does the first registration. An archive that a JVM makes at its exit would lack the classes of picocli. The build and the
 * script {@code roster} run this program.
 */
final class CdsTraining {

    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_DATAGRAM = 65_535;
    private static final Pattern PORTS = Pattern.compile("main port (\\d+) .* gRPC port (\\d+)");
    private static final String JAR = System.getProperty("java.class.path");

    private CdsTraining() {}

    /**
     * The first argument is the directory for the archives. Further ones are options with which the server's JVM will run.
     * With {@code --detach} before them, another process does the work. It inherits only the standard streams, so it holds
     * no pipe or lock of the calling script. A POSIX shell cannot close descriptors above 9.
     */
    public static void main(String[] args) throws Exception {
        List<String> rest = List.of(args).subList(1, args.length);
        if (args[0].equals("--detach")) {
            ProcessBuilder detached = java(List.of(), CdsTraining.class.getName());
            detached.command().addAll(rest);
            detached.start();
        } else {
            Logging.startEmbedded();
            train(Path.of(args[0]), rest);
        }
    }

    private static void train(Path directory, List<String> options) throws Exception {
        Path work = Files.createTempDirectory(directory, "training");
        Path ofServer = work.resolve("server.classes");
        Path ofCommands = work.resolve("commands.classes");
        Process server = java(
                        options,
                        "-XX:DumpLoadedClassList=" + ofServer,
                        "-jar",
                        JAR,
                        "server",
                        "--bind=127.0.0.1",
                        "--port=0",
                        "--checked-networks=127.0.0.0/8",
                        "--data-dir=" + work.resolve("data"))
                .redirectOutput(ProcessBuilder.Redirect.PIPE)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
        try {
            try {
                String address = trainServer(server);
                run(java(List.of(), "-XX:DumpLoadedClassList=" + ofCommands, CommandTraining.class.getName(), address));
            } finally {
                server.destroy();
                server.waitFor();
            }
            archive(List.of(), ofCommands, directory.resolve("roster-commands.jsa"));
            // The launcher takes this file as the sign that training is complete.
            archive(options, ofServer, directory.resolve("roster-server.jsa"));
        } finally {
            MoreFiles.deleteRecursively(work, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Makes the first requests of all kinds of clients, and returns the address of the server. */
    private static String trainServer(Process server) throws Exception {
        Matcher ports = server.inputReader()
                .lines()
                .map(PORTS::matcher)
                .filter(Matcher::find)
                .findFirst()
                .orElseThrow(() -> new IOException("the server has not started"));
        String address = "http://127.0.0.1:" + ports.group(1);
        request("GET", address + "/health/ready");
        String instances = address + "/nacos/v1/ns/instance";
        subscribeAndRegister(instances);
        GrpcTraining.run(Integer.parseInt(ports.group(2)));
        String persistent = instances + "?serviceName=persistent&ip=127.0.0.1&port=1&ephemeral=false";
        request("POST", persistent);
        request("DELETE", persistent);
        request("POST", address + "/nacos/v1/cs/configs?dataId=any&group=DEFAULT_GROUP&content=any");
        return address;
    }

    private static void subscribeAndRegister(String instances) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (DatagramSocket subscriber = new DatagramSocket(new InetSocketAddress(loopback, 0))) {
            subscriber.setSoTimeout(TIMEOUT_MS);
            request("GET", instances + "/list?serviceName=any&clientIP=127.0.0.1&udpPort=" + subscriber.getLocalPort());
            request("POST", instances + "?serviceName=any&ip=127.0.0.1&port=1");
            subscriber.receive(new DatagramPacket(new byte[MAX_DATAGRAM], MAX_DATAGRAM));
            request("DELETE", instances + "?serviceName=any&ip=127.0.0.1&port=1");
        }
    }

    private static void request(String method, String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream response = connection.getInputStream()) {
            response.readAllBytes();
        }
    }

    private static void archive(List<String> options, Path classes, Path archive)
            throws IOException, InterruptedException {
        // A JVM that starts meanwhile must not map half a file.
        AtomicFiles.replace(archive, classes.resolveSibling("draft.jsa"), draft -> {
            run(java(options, "-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-XX:SharedArchiveFile=" + draft));
            // The JVM makes it read-only, and Windows does not replace such a file.
            var unused = archive.toFile().setWritable(true);
        });
    }

    private static ProcessBuilder java(List<String> options, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseG1GC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                JAR));
        command.addAll(options);
        command.addAll(List.of(arguments));
        ProcessBuilder java = new ProcessBuilder(command).inheritIO();
        java.environment().keySet().removeIf(name -> name.startsWith("ROSTER_") || name.equals(Systemd.SOCKET));
        // They may select another collector.
        java.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return java;
    }

    private static void run(ProcessBuilder java) throws IOException, InterruptedException {
        if (java.start().waitFor() != 0) {
            throw new IOException("failed: " + java.command());
        }
    }
}
